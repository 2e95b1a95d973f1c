package io.jangada.sim.explore.model;

import io.jangada.raft.Bytes;
import io.jangada.raft.Standing;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Parses the encoded state of a Raft core (raft/DESIGN.md) and rewrites it in canonical form, so
 * that equivalent states have equal bytes. Write numbers restart from the oldest pending write,
 * because only the number of pending writes matters. Messages withheld for the same hard state
 * become a set, because they leave in one step and the network is unordered.
 *
 * <p>Servers can be renamed on the way: server s becomes {@code names[s]}. Ids are 1 to N, so a
 * server's position is its id minus one.
 */
public final class CanonicalCoreState {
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
    long[] log = PackedEntry.NONE;
    long commit;
    long applied;
    boolean leaderHeard;
    boolean[] granted = {};

    /** The canonical encoding. */
    final byte[] bytes;

    public CanonicalCoreState(Bytes encoding, int[] names) {
        this(encoding.toArray(), names);
    }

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
        copyVarint();
        copyLog();
        copyRole();
        commit = copyVarint();
        applied = copyVarint();
        leaderHeard = copyByte() != 0;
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

    /**
     * Copies the member sets unchanged: they list all servers in order, so a renaming has no
     * effect.
     */
    private void copyMembers() {
        for (int set = 0; set < 4; set++) {
            for (long count = copyVarint(); count > 0; count--) {
                writeFixed64(readFixed64());
            }
        }
        if (copyVarint() > 0) {
            throw new IllegalStateException(
                    "the model has no member addresses, but the encoding has some");
        }
    }

    private void copyLog() {
        List<Long> terms = new ArrayList<>();
        if (copyVarint() + copyVarint() > 0) {
            throw new IllegalStateException(
                    "the model has no compaction, but the encoded log is compacted");
        }
        copyMembers();
        if (copyVarint() > 0) {
            throw new IllegalStateException(
                    "the model has no membership changes, but the encoded log has one");
        }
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
            copyTickets();
        }
        copyTickets();
        copyVarint();
    }

    private void copyTickets() {
        for (long count = copyVarint(); count > 0; count--) {
            copyVarint();
        }
    }

    private void copyCandidate() {
        role = copyByte() != 0 ? Standing.PRE_CANDIDATE : Standing.CANDIDATE;
        copyByte();
        granted = new boolean[servers + 1];
        for (int server = 1; server <= servers; server++) {
            granted[names[server]] = input[position++] != 0;
        }
        for (int server = 1; server <= servers; server++) {
            output.writeByte(granted[server] ? 1 : 0);
        }
    }

    private void copyLeader() {
        role = Standing.LEADER;
        leader = self;
        byte[][] peers = new byte[servers + 1][];
        for (int server = 1; server <= servers; server++) {
            int start = position;
            skipProgress();
            peers[names[server]] = Arrays.copyOfRange(input, start, position);
        }
        for (int server = 1; server <= servers; server++) {
            output.writeBytes(peers[server]);
        }
        int early = (int) copyVarint();
        int waiting = (int) copyVarint();
        if (early + waiting > 0) {
            throw new IllegalStateException(
                    "the model has no reads, but the encoded leader has pending reads");
        }
        if (copyVarint() + copyVarint() > 0) {
            throw new IllegalStateException(
                    "the model has no reads, but the encoded leader has a read round");
        }
        copyLease();
        copyVarint();
        copyByte();
    }

    private void copyLease() {
        copyVarint();
        copyVarint();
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
            int start = position;
            skipMessage();
            output.writeBytes(input, start, position);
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

    /** Messages contain no server ids, so they need no renaming. */
    private void skipMessage() {
        int kind = input[position++];
        skipVarints(FIELDS[kind]);
        switch (kind) {
            case 2, 3, 4 -> position++;
            case 5 -> skipEntries();
            case 13 -> skipVarints(readVarint());
            default -> {}
        }
    }

    /** The number of varints at the start of a message, by message kind. */
    private static final int[] FIELDS = {0, 3, 1, 3, 1, 4, 2, 4, 4, 3, 1, 2, 3, 1};

    private void skipEntries() {
        readVarint();
        long entries = 0;
        for (long count = readVarint(); count > 0; count = readVarint()) {
            readVarint();
            entries += count;
        }
        skipVarints(entries + 1);
    }

    private void skipVarints(long count) {
        for (long i = 0; i < count; i++) {
            readVarint();
        }
    }
}
