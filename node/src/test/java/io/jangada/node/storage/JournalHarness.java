package io.jangada.node.storage;

import io.jangada.raft.Bytes;
import io.jangada.raft.Codec;
import io.jangada.raft.Entries;
import io.jangada.raft.HardState;
import io.jangada.raft.Members;
import io.jangada.raft.ServerId;
import io.jangada.raft.Sizes;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.LongStream;

/** Drives a journal in a test and keeps a simple model of what it must hold. */
final class JournalHarness {
    static final Limits TINY = new Limits(20480, 4096, 1024, 65536, 4096, 4096, 4, 512);
    static final Identity IDENTITY =
            Identity.expected(0xc1c1c1c1L, new ServerId(0xa), 0x1234567890abcdefL, "a=b");

    /** One entry of the model. */
    record ModelEntry(long term, @Nullable String text) {
        /** A compacted entry; {@code term} is 0 if it is no longer known. */
        static ModelEntry compacted(long term) {
            return new ModelEntry(term, "forgotten");
        }

        boolean isCompacted() {
            return "forgotten".equals(text);
        }
    }

    /** What was requested from the journal, and what it has acknowledged. */
    static final class Model {
        final List<List<ModelEntry>> states = new ArrayList<>(List.of(List.of()));
        final List<HardState> requestedVotes = new ArrayList<>(List.of(HardState.INITIAL));
        int persisted;

        /** The index up to which entries may have been compacted. */
        long compacted;

        int saved;
        int failures;
        @Nullable String failed;
    }

    final Model model;
    final Journal journal;
    final Opening.Recovered recovered;

    /** The time in nanoseconds, as the journal sees it. */
    long now;

    /** The entries that a read has reported as damaged. */
    final TreeSet<Long> damaged = new TreeSet<>();

    /** Unless this is set, damage that recovery has not found fails the journal. */
    boolean repairsDamage;

    private long writeBase;
    private long writes;
    private int texts;

    private JournalHarness(Opening.Recovered recovered, Model model) {
        this.recovered = recovered;
        this.journal = recovered.journal();
        this.model = model;
        this.writeBase = model.states.size() - 1L;
        journal.start(
                new Journal.Listener() {
                    @Override
                    public void persisted(long write) {
                        model.persisted = (int) (writeBase + write);
                    }

                    @Override
                    public void saved(HardState hardState) {
                        model.saved = model.requestedVotes.lastIndexOf(hardState);
                    }

                    @Override
                    public boolean damaged(long first, long last, String where) {
                        LongStream.rangeClosed(first, last).forEach(damaged::add);
                        return repairsDamage
                                || journal.recoveredDamage().stream()
                                        .anyMatch(entry -> entry.index() == first);
                    }

                    @Override
                    public void failed(String what, Throwable cause) {
                        model.failed = what + ": " + cause.getMessage();
                        model.failures++;
                    }
                },
                () -> now);
    }

    static JournalHarness start(Disk disk, boolean alone) {
        return new JournalHarness(recover(disk, alone), new Model());
    }

    /** Recovers again; the recovered log becomes the model's newest state. */
    static JournalHarness restart(Disk disk, boolean alone, Model model) {
        JournalHarness harness = new JournalHarness(recover(disk, alone), model);
        model.states.add(harness.read());
        model.persisted = model.states.size() - 1;
        Manifest snapshot = harness.recovered.snapshot();
        model.compacted = Math.max(model.compacted, snapshot == null ? 0 : snapshot.index());
        model.requestedVotes.add(harness.recovered.hardState());
        model.saved = model.requestedVotes.size() - 1;
        harness.writeBase = model.persisted;
        harness.texts = 1000 * model.states.size();
        return harness;
    }

    static Opening.Recovered recover(Disk disk, boolean alone) {
        return switch (Recovery.open(disk, IDENTITY, alone, TINY)) {
            case Opening.Recovered recovered -> recovered;
            case Opening.Refused(String reason) -> throw new AssertionError(reason);
        };
    }

    /** Appends {@code count} entries of {@code term} from {@code first} on. */
    JournalHarness append(long first, long term, int count, int size) {
        List<ModelEntry> state =
                new ArrayList<>(model.states.getLast().subList(0, (int) first - 1));
        boolean truncates = first <= model.states.getLast().size();
        List<Payload> payloads = new ArrayList<>();
        int[] sizes = new int[count];
        for (int i = 0; i < count; i++) {
            String text = texts++ + "/" + term + "/" + "x".repeat(size);
            state.add(new ModelEntry(term, text));
            payloads.add(new Payload(Payload.Kind.COMMAND, Bytes.utf8(text)));
            sizes[i] = text.length();
        }
        model.states.add(state);
        journal.append(++writes, Entries.of(first, term, Sizes.of(sizes)), payloads, truncates);
        return this;
    }

    /** Appends {@code members} as the entry of {@code term} at {@code index}. */
    JournalHarness configure(long index, long term, Members members) {
        List<ModelEntry> state =
                new ArrayList<>(model.states.getLast().subList(0, (int) index - 1));
        boolean truncates = index <= model.states.getLast().size();
        Payload payload = Payload.of(members);
        state.add(new ModelEntry(term, payload.bytes().text()));
        model.states.add(state);
        Entries entry =
                Entries.of(index, term, Sizes.of(payload.size()))
                        .with(new TreeMap<>(Map.of(index, members)));
        journal.append(++writes, entry, List.of(payload), truncates);
        return this;
    }

    /** Truncates the log so that it ends before {@code index}. */
    JournalHarness truncate(long index) {
        model.states.add(new ArrayList<>(model.states.getLast().subList(0, (int) index - 1)));
        journal.append(++writes, Entries.none(index), List.of(), true);
        return this;
    }

    /** Empties the log, which continues after {@code index}. */
    JournalHarness reset(long index, long term) {
        model.states.add(reset(new ArrayList<>(), index, term));
        snapshot(index, term);
        journal.reset(++writes, index, term);
        return this;
    }

    private static List<ModelEntry> reset(List<ModelEntry> state, long index, long term) {
        for (long i = 1; i < index; i++) {
            state.add(ModelEntry.compacted(0));
        }
        if (index > 0) {
            state.add(ModelEntry.compacted(term));
        }
        return state;
    }

    JournalHarness compact(long upTo) {
        model.compacted = Math.max(model.compacted, upTo);
        if (upTo > 0) {
            snapshot(upTo, model.states.getLast().get((int) upTo - 1).term());
        }
        journal.compact(upTo);
        return this;
    }

    /** Writes a snapshot, unless one at this index or later exists. */
    JournalHarness snapshot(long index, long term) {
        return snapshot(index, term, Members.NONE);
    }

    JournalHarness snapshot(long index, long term, Members members) {
        Snapshots snapshots = journal.snapshots();
        Manifest newest = snapshots.newest();
        if (index > (newest == null ? 0 : newest.index())) {
            snapshots.begin(index, term, Codec.encode(members));
            snapshots.add(Bytes.utf8("image up to " + index));
            Snapshots.Outcome outcome = snapshots.finish();
            while (outcome == Snapshots.Outcome.MORE) {
                outcome = snapshots.turn();
            }
        }
        return this;
    }

    JournalHarness vote(long term, long candidate) {
        HardState next = new HardState(term, candidate == 0 ? null : new ServerId(candidate));
        model.requestedVotes.add(next);
        journal.save(next);
        return this;
    }

    /** Runs all lanes until none has work left. */
    JournalHarness drain() {
        drain(journal);
        if (model.failed == null && model.persisted != model.states.size() - 1) {
            throw new AssertionError("appends never became durable");
        }
        return this;
    }

    private static void drain(Journal journal) {
        boolean worked = true;
        while (worked) {
            worked = false;
            for (Lane lane : Lane.values()) {
                while (journal.turn(lane)) {
                    worked = true;
                }
            }
        }
    }

    /** Reads the whole log from the files; a corrupt entry has no text. */
    List<ModelEntry> read() {
        Entries log = recovered.log();
        List<ModelEntry> slots = reset(new ArrayList<>(), log.first() - 1, recovered.prevTerm());
        while (slots.size() < log.last()) {
            long index = slots.size() + 1L;
            long[] fetched = new long[1];
            journal.fetch(
                    index,
                    log.last(),
                    700,
                    (entries, payloads) -> {
                        fetched[0] = 1L + payloads.size();
                        for (int i = 0; i < payloads.size(); i++) {
                            long term = entries.term(index + i);
                            slots.add(new ModelEntry(term, payloads.get(i).bytes().text()));
                        }
                    });
            journal.turn(Lane.FETCH);
            if (model.failed != null || fetched[0] == 0) {
                throw new AssertionError("fetch of " + index + " failed: " + model.failed);
            }
            if (fetched[0] == 1) {
                slots.add(new ModelEntry(log.term(index), null));
            }
        }
        for (int i = 0; i < slots.size(); i++) {
            if (i + 1 >= log.first() && slots.get(i).term() != log.term(i + 1L)) {
                throw new AssertionError("the terms of " + (i + 1) + " differ");
            }
        }
        return slots;
    }
}
