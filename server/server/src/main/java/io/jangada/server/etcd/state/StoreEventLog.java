package io.jangada.server.etcd.state;

import io.jangada.database.Commands;
import io.jangada.frontend.log.UserText;
import io.jangada.kv.Result;
import io.jangada.kv.auth.AuthCommand;
import io.jangada.kv.auth.Caller;
import io.jangada.kv.store.Store;
import io.jangada.raft.Bytes;
import io.jangada.raft.ServerId;

import java.lang.System.Logger.Level;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Logs compactions of the key history, changes of users and roles, and the quota alarm as commands
 * are applied. Entries that were already in the log at the start are replayed silently. The apply
 * thread owns it.
 */
public final class StoreEventLog implements ServerStateMachine.ApplyListener {
    private static final System.Logger LOG = System.getLogger(StoreEventLog.class.getName());

    private final Supplier<Store> store;
    private final Supplier<String> self;
    private final LongSupplier quotaBytes;
    private final long recoveredIndex;
    private volatile LongSupplier term;
    private boolean alarm;

    /**
     * @param recoveredIndex the last index of the Raft log at the start
     * @param recoveredTerm the term to report until {@link #readTermFrom} is called
     */
    public StoreEventLog(
            Supplier<Store> store,
            MemberAttributes attributes,
            ServerId self,
            LongSupplier quotaBytes,
            long recoveredIndex,
            long recoveredTerm) {
        this.store = store;
        this.self = () -> label(attributes.name(self), self);
        this.quotaBytes = quotaBytes;
        this.recoveredIndex = recoveredIndex;
        this.term = () -> recoveredTerm;
    }

    /** Connects the node, which can only be started after its state machine exists. */
    public void readTermFrom(LongSupplier currentTerm) {
        term = currentTerm;
    }

    /** A member as the node's log lines show it. */
    public static String label(String name, ServerId id) {
        return name.isEmpty() ? "member " + id : name + " (" + id + ")";
    }

    @Override
    public void commandApplied(long index, Bytes command, Result result) {
        if (result instanceof Result.CompactResult && index > recoveredIndex) {
            long revision = store.get().compactRevision();
            log(Level.INFO, "compacted the key history to revision " + revision, index, "");
        } else if (result instanceof Result.Done && index > recoveredIndex) {
            Commands.ifAuthChange(
                    command, (caller, change) -> logAuthChange(index, caller, change));
        }
        checkAlarm(index);
    }

    @Override
    public void batchApplied(long index) {
        checkAlarm(index);
    }

    @Override
    public void memberNamed(long index, ServerId member, String name) {
        if (index > recoveredIndex) {
            log(Level.INFO, "learned that member " + member + " is named " + name, index, "");
        }
    }

    private void logAuthChange(long index, Caller caller, AuthCommand change) {
        String by =
                caller.name().isEmpty()
                        ? ""
                        : ", requested by user " + UserText.quote(caller.name());
        log(Level.INFO, AuthChangeText.describe(change), index, by);
    }

    /** An alarm that is still raised when the replay ends is logged once. */
    private void checkAlarm(long index) {
        Store current = store.get();
        if (!alarm && !current.isFull()) {
            return;
        }
        long quota = quotaBytes.getAsLong();
        boolean raised = Replica.isOverQuota(current, quota);
        if (raised == alarm || index < recoveredIndex) {
            return;
        }
        alarm = raised;
        String usage = ": the store uses " + current.bytes() + " of " + quota + " bytes";
        if (raised) {
            String nextStep =
                    " and refuses writes; delete keys and compact the history, or raise"
                            + " --quota-backend-bytes on every member";
            log(Level.WARNING, "raised alarm NOSPACE", index, usage + nextStep);
        } else {
            log(Level.INFO, "cleared alarm NOSPACE", index, usage);
        }
    }

    private void log(Level level, String event, long index, String detail) {
        String when = " at index " + index + " in term " + term.getAsLong();
        LOG.log(level, self.get() + " " + event + when + detail);
    }
}
