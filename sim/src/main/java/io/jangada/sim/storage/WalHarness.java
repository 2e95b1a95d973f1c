package io.jangada.sim.storage;

import io.jangada.node.storage.Disk;
import io.jangada.node.storage.Identity;
import io.jangada.node.storage.Journal;
import io.jangada.node.storage.Lane;
import io.jangada.node.storage.Limits;
import io.jangada.node.storage.Manifest;
import io.jangada.node.storage.Opening;
import io.jangada.node.storage.Payload;
import io.jangada.node.storage.Recovery;
import io.jangada.node.storage.Snapshots;
import io.jangada.raft.Bytes;
import io.jangada.raft.Codec;
import io.jangada.raft.Entries;
import io.jangada.raft.HardState;
import io.jangada.raft.Members;
import io.jangada.raft.ServerId;
import io.jangada.raft.Sizes;
import io.jangada.sim.storage.WalModel.ModelEntry;

import java.util.ArrayList;
import java.util.List;

/**
 * Drives one member's real write-ahead log from start to shutdown, and updates a simple model of
 * what it must contain.
 */
final class WalHarness {
    /** Segments small enough to corrupt at every byte, and batches that fill them. */
    private static final Limits LIMITS = new Limits(20480, 4096, 1024, 65536, 4096, 4096, 4, 512);

    private static final Identity IDENTITY =
            Identity.expected(0xc1c1c1c1L, new ServerId(0xa), 0x1234567890abcdefL, "a=b");

    /** The size of one fetch: smaller than the largest entry and larger than most. */
    private static final int FETCH_BYTES = 700;

    final WalModel model;
    final Opening.Recovered recovered;
    private final Journal journal;
    private long writeBase;
    private long writes;
    private int texts;

    private WalHarness(Opening.Recovered recovered, WalModel model) {
        this.recovered = recovered;
        this.journal = recovered.journal();
        this.model = model;
        journal.start(new ModelUpdater(), () -> 0);
    }

    private final class ModelUpdater implements Journal.Listener {
        @Override
        public void persisted(long write) {
            model.persisted = (int) (writeBase + write);
        }

        @Override
        public void saved(HardState hardState) {
            model.saved = model.hardStates.lastIndexOf(hardState);
        }

        /** Only damage that recovery has named may wait for a repair. */
        @Override
        public boolean damaged(long first, long last, String where) {
            return journal.recoveredDamage().stream().anyMatch(entry -> entry.index() == first);
        }

        @Override
        public void failed(String what, Throwable cause) {
            model.failure = what + ": " + cause.getMessage();
        }
    }

    static Opening open(Disk disk, boolean singleMember) {
        return Recovery.open(disk, IDENTITY, singleMember, LIMITS);
    }

    /** Starts in an empty directory. */
    static WalHarness create(Disk disk, boolean singleMember, WalModel model) {
        return new WalHarness(recovered(disk, singleMember), model);
    }

    /** Reopens the directory; the recovered log becomes the model's newest state. */
    static WalHarness reopen(Disk disk, boolean singleMember, WalModel model) {
        return reopen(recovered(disk, singleMember), model);
    }

    static WalHarness reopen(Opening.Recovered recovered, WalModel model) {
        WalHarness life = new WalHarness(recovered, model);
        model.states.add(life.readLog());
        model.persisted = model.states.size() - 1;
        model.hardStates.add(recovered.hardState());
        model.saved = model.hardStates.size() - 1;
        life.writeBase = model.persisted;
        life.texts = 1000 * model.states.size();
        return life;
    }

    private static Opening.Recovered recovered(Disk disk, boolean singleMember) {
        return switch (open(disk, singleMember)) {
            case Opening.Recovered recovered -> recovered;
            case Opening.Refused(String reason) -> throw new IllegalStateException(reason);
        };
    }

    /** Appends {@code count} entries of {@code term} from {@code first} on. */
    WalHarness append(long first, long term, int count, int size) {
        List<ModelEntry> state = new ArrayList<>(model.log().subList(0, (int) first - 1));
        boolean truncates = first <= model.log().size();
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

    /** Empties the log, which then continues after {@code index}. */
    WalHarness reset(long index, long term) {
        model.states.add(compactedLog(index, term));
        snapshot(index, term);
        journal.reset(++writes, index, term);
        return this;
    }

    /** Returns a log that is compacted up to {@code index}. */
    private static List<ModelEntry> compactedLog(long index, long term) {
        List<ModelEntry> slots = new ArrayList<>();
        for (long i = 1; i <= index; i++) {
            slots.add(ModelEntry.compacted(i < index ? 0 : term));
        }
        return slots;
    }

    WalHarness compact(long upTo) {
        model.compacted = Math.max(model.compacted, upTo);
        snapshot(upTo, model.log().get((int) upTo - 1).term());
        journal.compact(upTo);
        return this;
    }

    /** Writes a snapshot unless one at this index or later exists. */
    private WalHarness snapshot(long index, long term) {
        Snapshots snapshots = journal.snapshots();
        Manifest newest = snapshots.newest();
        if (index > (newest == null ? 0 : newest.index())) {
            snapshots.begin(index, term, Codec.encode(Members.NONE));
            snapshots.add(Bytes.utf8("image up to " + index));
            Snapshots.Outcome outcome = snapshots.finish();
            while (outcome == Snapshots.Outcome.MORE) {
                outcome = snapshots.turn();
            }
        }
        return this;
    }

    /** Saves a term and vote; candidate 0 means no vote. */
    WalHarness vote(long term, long candidate) {
        HardState next = new HardState(term, candidate == 0 ? null : new ServerId(candidate));
        model.hardStates.add(next);
        journal.save(next);
        return this;
    }

    /** Runs all I/O queues until they are idle. */
    WalHarness drain() {
        boolean worked = true;
        while (worked) {
            worked = false;
            for (Lane lane : Lane.values()) {
                worked |= journal.turn(lane);
            }
        }
        if (model.failure != null || model.persisted != model.states.size() - 1) {
            throw new IllegalStateException("appends did not complete: " + model.failure);
        }
        return this;
    }

    /** Reads the whole log from the files. An entry whose payload is lost has no text. */
    List<ModelEntry> readLog() {
        Entries log = recovered.log();
        List<ModelEntry> slots = compactedLog(log.first() - 1, recovered.prevTerm());
        while (slots.size() < log.last()) {
            long index = slots.size() + 1L;
            int[] fetched = {-1};
            journal.fetch(
                    index,
                    log.last(),
                    FETCH_BYTES,
                    (entries, payloads) -> {
                        fetched[0] = payloads.size();
                        for (int i = 0; i < payloads.size(); i++) {
                            String text = payloads.get(i).bytes().text();
                            slots.add(new ModelEntry(entries.term(index + i), text));
                        }
                    });
            journal.turn(Lane.FETCH);
            if (model.failure != null || fetched[0] < 0) {
                throw new IllegalStateException("reading " + index + ": " + model.failure);
            }
            if (fetched[0] == 0) {
                slots.add(new ModelEntry(log.term(index), null));
            }
        }
        return slots;
    }
}
