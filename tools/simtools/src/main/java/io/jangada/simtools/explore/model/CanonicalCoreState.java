package io.jangada.simtools.explore.model;

import io.jangada.raft.Bytes;
import io.jangada.raft.Standing;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.NavigableSet;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;

/**
 * Parses the encoded state of a Raft core (raft/DESIGN.md) and rewrites it in canonical form, so
 * that equivalent states have equal bytes. Write numbers restart from the oldest pending write,
 * because only the number of pending writes matters. Messages withheld for the same hard state
 * become a set, because they leave in one step and the network is unordered.
 *
 * <p>Servers can be renamed on the way: server s becomes {@code names[s]}. That requires a model of
 * {@link ModelFeature#REPLICATION}, where every server is a voter and no message holds an id.
 */
final class CanonicalCoreState {
    private static final int HEARD_FROM_LEADER = 1;

    private final byte[] input;
    private final int[] names;
    private final int servers;
    private final VarintBuffer output = new VarintBuffer();
    private int position;

    int self;
    long term;
    int vote;
    Standing role = Standing.FOLLOWER;
    long nextReadToken;

    /** The configuration in effect. */
    ModelMembers members = new ModelMembers(0, 0, 0);

    /** The number of compacted entries, which precede {@link #log}. */
    int compacted;

    long[] log = PackedEntry.NONE;
    long commit;
    long applied;
    boolean leaderHeard;
    boolean[] granted = {};

    /** The target of the transfer in progress, or 0. */
    int transferTarget;

    /** The canonical encoding. */
    final byte[] bytes;

    CanonicalCoreState(byte[] encoding, int[] names) {
        input = encoding;
        this.names = names;
        servers = names.length - 1;
        copyByte();
        self = copyServerId();
        copyVarint();
        copyVarint();
        copyMembers();
        term = copyVarint();
        vote = copyServerId();
        copyVarint();
        copyServerId();
        nextReadToken = copyVarint();
        copyLog();
        copyRole();
        commit = copyVarint();
        applied = copyVarint();
        leaderHeard = (copyByte() & HEARD_FROM_LEADER) != 0;
        transferTarget = copyServerId();
        copyVarint();
        copyWithheldMessages();
        output.writeBytes(Arrays.copyOfRange(input, position, input.length));
        bytes = output.drain();
    }

    // These methods read a value and copy it to the output.

    private int copyByte() {
        int value = input[position++];
        output.writeByte(value);
        return value;
    }

    private long copyVarint() {
        long value = readVarint();
        output.writeVarint(value);
        return value;
    }

    /** An id has eight bytes, of which the model uses only the last. */
    private int copyServerId() {
        copyVarints(Long.BYTES - 1);
        int name = names[input[position++]];
        output.writeByte(name);
        return name;
    }

    private long readVarint() {
        long value = 0;
        for (int shift = 0; ; shift += 7) {
            byte octet = input[position++];
            value |= (octet & 0x7FL) << shift;
            if (octet >= 0) {
                return value;
            }
        }
    }

    // The sections of the encoding.

    private ModelMembers copyMembers() {
        ModelMembers copied = new ModelMembers(copyServerSet(), copyServerSet(), copyServerSet());
        copyServerSet(); // The learners that are joining.
        if (copyVarint() > 0) {
            throw new IllegalStateException(
                    "the model has no addresses, but the encoding has some");
        }
        return copied;
    }

    /** Does not rename: where servers are renamed, a set holds all of them or none. */
    private int copyServerSet() {
        int set = 0;
        for (long count = copyVarint(); count > 0; count--) {
            copyVarints(Long.BYTES - 1);
            set |= 1 << copyByte();
        }
        return set;
    }

    private SortedMap<Integer, ModelMembers> copyConfigurations() {
        SortedMap<Integer, ModelMembers> byIndex = new TreeMap<>();
        for (long count = copyVarint(); count > 0; count--) {
            byIndex.put((int) copyVarint(), copyMembers());
        }
        return byIndex;
    }

    private void copyLog() {
        compacted = (int) copyVarint();
        copyVarint();
        members = copyMembers();
        SortedMap<Integer, ModelMembers> configurations = copyConfigurations();
        List<Long> terms = new ArrayList<>();
        for (long count = copyVarint(); count > 0; count = copyVarint()) {
            terms.addAll(Collections.nCopies((int) count, copyVarint()));
        }
        copyVarint();
        log = new long[terms.size()];
        for (int i = 0; i < log.length; i++) {
            log[i] = PackedEntry.of(terms.get(i), copyVarint());
        }
        configurations.forEach((index, configuration) -> {
            int i = index - compacted - 1;
            if (i < log.length) {
                log[i] = PackedEntry.withMembers(log[i], configuration);
            }
            members = configuration;
        });
        copyVarint();
        readVarint();
        long pending = readVarint();
        output.writeVarint(pending);
        output.writeVarint(pending);
        copyVarints(pending + 2);
    }

    private void copyRole() {
        switch (copyByte()) {
            case 0 -> copyFollower();
            case 1 -> copyCandidate();
            default -> copyLeader();
        }
    }

    private void copyFollower() {
        copyServerId();
        copyVarint();
        copyVarint();
        for (long questions = copyVarint(); questions > 0; questions--) {
            copyVarint();
            copyVarints(copyVarint());
        }
        copyVarints(copyVarint());
        copyVarint();
    }

    /** The servers in the order of their positions in the core's arrays. */
    private int[] memberIds() {
        return IntStream.rangeClosed(1, servers).filter(members::contains).toArray();
    }

    private void copyCandidate() {
        role = copyByte() != 0 ? Standing.PRE_CANDIDATE : Standing.CANDIDATE;
        copyByte();
        granted = new boolean[servers + 1];
        for (int server : memberIds()) {
            granted[names[server]] = input[position++] != 0;
        }
        for (int server : memberIds()) {
            output.writeByte(granted[server] ? 1 : 0);
        }
    }

    private void copyLeader() {
        role = Standing.LEADER;
        byte[][] peers = new byte[servers + 1][];
        for (int server : memberIds()) {
            int start = position;
            skipProgress();
            peers[names[server]] = Arrays.copyOfRange(input, start, position);
        }
        for (int server : memberIds()) {
            output.writeBytes(peers[server]);
        }
        copyReadQueue();
        copyVarint();
        if (copyByte() != 0) {
            copyVarint();
            copyMembers();
        }
    }

    private void copyReadQueue() {
        for (long deferred = copyVarint(); deferred > 0; deferred--) {
            copyServerId();
            copyVarint();
        }
        for (long pending = copyVarint(); pending > 0; pending--) {
            copyServerId();
            copyVarints(3);
        }
        long newestRound = copyVarint();
        long confirmedRound = copyVarint();
        copyVarints(newestRound - confirmedRound + 2);
        copyByte();
    }

    private void skipProgress() {
        skipVarints(2);
        position += 3;
        skipVarints(4);
        position += 1;
        skipVarints(2 * readVarint());
    }

    /** Sorts and deduplicates each run of messages that wait for the same hard state. */
    private void copyWithheldMessages() {
        byte[] before = output.drain();
        List<NavigableSet<Bytes>> runs = new ArrayList<>();
        byte[] previous = {};
        for (long count = readVarint(); count > 0; count--) {
            copyVarint();
            copyServerId();
            byte[] hardState = output.drain();
            if (!Arrays.equals(hardState, previous)) {
                runs.add(new TreeSet<>());
                previous = hardState;
            }
            output.writeBytes(hardState);
            copyServerId();
            copyMessage();
            runs.getLast().add(Bytes.owned(output.drain()));
        }
        output.writeBytes(before);
        output.writeVarint(runs.stream().mapToInt(NavigableSet::size).sum());
        runs.forEach(run -> run.forEach(message -> output.writeBytes(message.toArray())));
    }

    /** A leader's hard state is durable, so no withheld message has entries or a snapshot. */
    private void copyMessage() {
        int kind = copyByte();
        copyVarints(FIELDS[kind]);
    }

    /** The number of varints and booleans in a message, by message kind. */
    private static final int[] FIELDS = {0, 3, 2, 4, 2, 0, 2, 4, 4, 3, 1, 2, 3};

    private void copyVarints(long count) {
        for (long i = 0; i < count; i++) {
            copyVarint();
        }
    }

    private void skipVarints(long count) {
        for (long i = 0; i < count; i++) {
            readVarint();
        }
    }
}
