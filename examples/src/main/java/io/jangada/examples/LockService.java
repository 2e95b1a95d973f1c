package io.jangada.examples;

import io.jangada.node.Image;
import io.jangada.node.Loader;
import io.jangada.node.Node;
import io.jangada.node.Outcome;
import io.jangada.node.StateMachine;
import io.jangada.raft.Bytes;
import io.jangada.raft.Standing;

import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.OptionalLong;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * A replicated lock service with expiring locks and fencing tokens. Each token is higher than all
 * earlier ones. A protected resource rejects tokens lower than the highest it has seen, so a holder
 * whose lock has expired can do no harm.
 */
final class LockService implements StateMachine<OptionalLong> {
    static final int LEASE_TICKS = 10;

    /**
     * Claims by "lock owner", in arrival order. The first claim on a lock holds it; waiters have
     * token 0.
     */
    private final LinkedHashMap<String, Claim> claims = new LinkedHashMap<>();

    private record Claim(long token, int ticksLeft) {}

    /**
     * Returns the caller's token if it holds the lock. Time advances through "tick" commands,
     * because a state machine must not read a clock.
     */
    @Override
    public OptionalLong apply(long index, Bytes command) {
        String[] words = command.text().replaceAll("\\s", " ").split(" ", 2);
        String claimKey = words[words.length - 1];
        switch (words[0]) {
            case "acquire" ->
                    claims.put(
                            claimKey,
                            new Claim(token(claimKey), LEASE_TICKS)); // Also renews a claim.
            case "release" -> claims.remove(claimKey);
            default -> claims.replaceAll((ignored, old) -> new Claim(old.token, old.ticksLeft - 1));
        }
        claims.values().removeIf(claim -> claim.ticksLeft == 0);
        TreeSet<String> held = new TreeSet<>();
        claims.replaceAll((each, claim) ->
                held.add(each.split(" ", 2)[0]) && claim.token == 0
                        ? new Claim(index, LEASE_TICKS)
                        : claim);
        return token(claimKey) > 0 ? OptionalLong.of(token(claimKey)) : OptionalLong.empty();
    }

    private long token(String claimKey) {
        return claims.getOrDefault(claimKey, new Claim(0, 0)).token;
    }

    @Override
    public Image snapshot() {
        StringBuilder all = new StringBuilder();
        claims.forEach((who, it) -> all.append(it.token + " " + it.ticksLeft + " " + who + "\n"));
        return Image.of(Bytes.utf8(all.toString()));
    }

    @Override
    public Loader restorer() {
        return Loader.whole(bytes -> {
            claims.clear();
            for (String line : bytes.text().lines().toList()) {
                String[] words = line.split(" ", 3);
                Claim old = new Claim(Long.parseLong(words[0]), Integer.parseInt(words[1]));
                claims.put(words[2], old);
            }
        });
    }

    /**
     * Tries to acquire a lock. A waiter repeats this call to keep its place, and a holder to renew
     * the lock.
     */
    static OptionalLong acquire(LocalCluster<OptionalLong> cluster, String lock, String owner) {
        return switch (cluster.proposeIdempotent("acquire " + lock + " " + owner)) {
            case Outcome.Applied<OptionalLong>(var index, OptionalLong token) -> token;
            // The command may have been applied, but a client without a token does not hold the
            // lock.
            case Outcome.Refused<OptionalLong> ignored -> OptionalLong.empty();
        };
    }

    /**
     * Advances time by one tick. Call it at a fixed rate on every member; only the leader proposes.
     */
    static void tick(Node<OptionalLong> member) {
        if (member.status().role() == Standing.LEADER) {
            member.propose(Bytes.utf8("tick")).join();
        }
    }

    static void run(Path directory, Consumer<String> out) {
        var machines = List.of(new LockService(), new LockService(), new LockService());
        try (LocalCluster<OptionalLong> cluster = LocalCluster.open(directory, machines)) {
            out.accept("anna: " + acquire(cluster, "door", "anna"));
            while (acquire(cluster, "door", "bert").isEmpty()) {
                cluster.members().forEach(LockService::tick); // Anna does not renew her lock.
            }
            out.accept("bert: " + acquire(cluster, "door", "bert"));
        }
    }
}
