package io.jangada.sim.explore.model;

import io.jangada.raft.Bytes;
import io.jangada.raft.Standing;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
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
    int leader;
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
        copyServerId();
        copyVarint();
        copyWithheldMessages();
        output.writeBytes(input, position, input.length);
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

    private int copyServerId() {
        int name = names[(int) readFixed64()];
        writeFixed64(name);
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

    private long readFixed64() {
        long value = 0;
        for (int i = 0; i < 8; i++) {
            value = value << 8 | (input[position++] & 0xFF);
        }
        return value;
    }

    private void writeFixed64(long value) {
        for (int shift = 56; shift >= 0; shift -= 8) {
            output.writeByte((int) (value >>> shift));
        }
    }

    // The sections of the encoding.

    private ModelMembers copyMembers() {
        ModelMembers copied = new ModelMembers(copyServerSet(), copyServerSet(), copyServerSet());
        if (copyServerSet() + copyVarint() > 0) {
            throw new IllegalStateException(
                    "the model has no joining learners or addresses, but the encoding has some");
        }
        return copied;
    }

    /** Does not rename: where servers are renamed, a set holds all of them or none. */
    private int copyServerSet() {
        int set = 0;
        for (long count = copyVarint(); count > 0; count--) {
            int server = (int) readFixed64();
            writeFixed64(server);
            set |= 1 << server;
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
            long each = copyVarint();
            for (long i = 0; i < count; i++) {
                terms.add(each);
            }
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
        for (long i = 0; i < pending; i++) {
            copyVarint();
        }
        copyVarint();
        copyVarint();
    }

    private void copyRole() {
        switch (copyByte()) {
            case 0 -> copyFollower();
            case 1 -> copyCandidate();
            default -> copyLeader();
        }
    }

    private void copyFollower() {
        leader = copyServerId();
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
        leader = self;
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
        readVarint();
        readVarint();
        position += 3;
        skipVarints(4);
        position += 1;
        for (long window = readVarint(); window > 0; window--) {
            readVarint();
            readVarint();
        }
    }

    private record WithheldMessage(Bytes requiredHardState, Bytes envelope)
            implements Comparable<WithheldMessage> {
        @Override
        public int compareTo(WithheldMessage other) {
            return envelope.compareTo(other.envelope);
        }
    }

    private void copyWithheldMessages() {
        VarintBuffer before = new VarintBuffer();
        before.writeBytes(output.drain());
        List<WithheldMessage> all = new ArrayList<>();
        for (long count = readVarint(); count > 0; count--) {
            copyVarint();
            copyServerId();
            Bytes requiredHardState = Bytes.owned(output.drain());
            copyServerId();
            copyMessage();
            all.add(new WithheldMessage(requiredHardState, Bytes.owned(output.drain())));
        }
        List<WithheldMessage> normal = canonicalOrder(all);
        output.writeBytes(before.drain());
        output.writeVarint(normal.size());
        for (WithheldMessage each : normal) {
            output.writeBytes(each.requiredHardState.toArray());
            output.writeBytes(each.envelope.toArray());
        }
    }

    /** Sorts and deduplicates each run of messages that wait for the same hard state. */
    private static List<WithheldMessage> canonicalOrder(List<WithheldMessage> all) {
        List<WithheldMessage> normal = new ArrayList<>();
        int start = 0;
        while (start < all.size()) {
            int end = start;
            while (end < all.size()
                    && all.get(end).requiredHardState.equals(all.get(start).requiredHardState)) {
                end++;
            }
            List<WithheldMessage> run = new ArrayList<>(all.subList(start, end));
            run.sort(null);
            for (int i = 0; i < run.size(); i++) {
                if (i == 0 || run.get(i).compareTo(run.get(i - 1)) != 0) {
                    normal.add(run.get(i));
                }
            }
            start = end;
        }
        return normal;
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
