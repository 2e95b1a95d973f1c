package io.jangada.examples;

import io.jangada.embedded.RaftHost;
import io.jangada.embedded.RaftNode;
import io.jangada.embedded.RaftOutcome;
import io.jangada.embedded.RaftSession;
import io.jangada.embedded.ReplicaFactory;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/**
 * A ledger with one Raft group for each shard of its accounts. While deposits arrive, every shard
 * moves one of its three replicas to a fourth host, which must end up with each deposit exactly
 * once.
 */
final class ShardedLedger {
    private static final int SHARDS = 4;
    private static final int ACCOUNTS = 40;

    private ShardedLedger() {}

    /** What one process of the application would hold. */
    private record LedgerHost(RaftHost<Long> raft, Map<Long, LedgerShard> shards)
            implements AutoCloseable {
        static LedgerHost start(Path directory, String address) throws IOException {
            Map<Long, LedgerShard> shards = new ConcurrentHashMap<>();
            ReplicaFactory<Long> factory =
                    replica -> {
                        LedgerShard shard = new LedgerShard();
                        shards.put(replica.group(), shard);
                        return RaftNode.builder(shard);
                    };
            return new LedgerHost(
                    RaftHost.builder(factory)
                            .cluster("ledger")
                            .directory(directory)
                            .address(address)
                            .start(),
                    shards);
        }

        Map<Integer, Long> balances() {
            Map<Integer, Long> all = new TreeMap<>();
            for (long id : raft.groups()) {
                LedgerShard shard = Objects.requireNonNull(shards.get(id));
                raft.group(id).awaitReady().join();
                all.putAll(raft.group(id).read(shard::balances).join());
            }
            return all;
        }

        @Override
        public void close() {
            raft.close();
        }
    }

    /** Runs a host at each of the four addresses, and throws if a balance is wrong. */
    static void run(Path directory, List<String> addresses, Consumer<String> out)
            throws IOException {
        try (LedgerHost first = LedgerHost.start(directory.resolve("a"), addresses.get(0));
                LedgerHost second = LedgerHost.start(directory.resolve("b"), addresses.get(1));
                LedgerHost third = LedgerHost.start(directory.resolve("c"), addresses.get(2));
                LedgerHost fourth = LedgerHost.start(directory.resolve("d"), addresses.get(3))) {
            List<RaftSession<Long>> sessions = new ArrayList<>();
            for (int shard = 0; shard < SHARDS; shard++) {
                first.raft().createGroup(shard, addresses.subList(0, 3)).join();
                first.raft().group(shard).awaitReady().join();
                sessions.add(first.raft().group(shard).openSession().join());
            }

            Map<Integer, Long> acknowledged = new TreeMap<>();
            for (int shard = 0; shard < SHARDS; shard++) {
                String from = (shard % 2 == 0 ? second : third).raft().address();
                CompletableFuture<?> move = first.raft().moveReplica(shard, from, addresses.get(3));
                do {
                    depositToAll(sessions, acknowledged);
                } while (!move.isDone());
                move.join();
                out.accept("moved shard " + shard + " from " + from + " to " + addresses.get(3));
            }

            Map<Integer, Long> balances = fourth.balances();
            if (!balances.equals(acknowledged)) {
                throw new IllegalStateException(
                        "expected " + acknowledged + ", but the fourth host has " + balances);
            }
            out.accept(
                    "the fourth host has the acknowledged balances of "
                            + balances.size()
                            + " accounts");
        }
    }

    /** A session repeats a deposit across a change of leader, without applying it twice. */
    private static void depositToAll(
            List<RaftSession<Long>> sessions, Map<Integer, Long> acknowledged) {
        List<CompletableFuture<RaftOutcome<Long>>> outcomes = new ArrayList<>();
        for (int account = 0; account < ACCOUNTS; account++) {
            LedgerShard.Deposit deposit = new LedgerShard.Deposit(account, 100L + account);
            outcomes.add(sessions.get(account % SHARDS).propose(LedgerShard.DEPOSITS, deposit));
            acknowledged.merge(account, deposit.cents(), Long::sum);
        }
        outcomes.forEach(outcome -> outcome.join().orElseThrow());
    }
}
