package io.jangada.node.internal.apply;

import io.jangada.node.internal.queue.DriverInbox;
import io.jangada.node.internal.session.MissingCodecException;

import org.jspecify.annotations.Nullable;

import java.util.Objects;

/**
 * How far the apply thread has come, what it is doing, what is known of damage to a durable state
 * machine's data, and why the thread has ended. Any thread may read the volatile fields.
 */
public final class ApplyStatus {
    /** What the apply thread is doing, for the message when the state machine throws. */
    enum Activity {
        APPLYING("applying index"),
        PUBLISHING("publishing the entries up to index"),
        LOADING("loading the snapshot at index"),
        SNAPSHOTTING("taking a snapshot at index"),
        MAINTAINING("background work after index");

        private final String text;

        Activity(String text) {
            this.text = text;
        }
    }

    private final MachineAdapter<?> machine;
    private volatile long lastApplied;
    private volatile boolean stopped;

    /** True once the state machine has thrown. The driver is notified and stops the member. */
    private volatile boolean failed;

    private volatile @Nullable Throwable applyFailure;
    private volatile long failedIndex;
    private volatile @Nullable String damage;
    private volatile boolean halted;
    private Activity activity = Activity.APPLYING;
    private long activityIndex;

    ApplyStatus(MachineAdapter<?> machine) {
        this.machine = machine;
    }

    long lastApplied() {
        return lastApplied;
    }

    /** Called when the state machine has published the state of {@code index}. */
    void publish(long index) {
        lastApplied = index;
    }

    boolean isStopped() {
        return stopped;
    }

    void stop() {
        stopped = true;
    }

    boolean hasFailed() {
        return failed;
    }

    void setActivity(Activity next, long index) {
        activity = next;
        activityIndex = index;
    }

    boolean isLoading() {
        return activity == Activity.LOADING;
    }

    void pollDamage() {
        damage = machine.damage();
    }

    /** Returns false if damage is not what made the state machine throw. */
    boolean tryHalt(Throwable thrown) {
        if (!machine.isCausedByDamage(thrown)) {
            return false;
        }
        damage = Objects.requireNonNullElse(machine.damage(), String.valueOf(thrown.getMessage()));
        halted = true;
        return true;
    }

    void onRestored() {
        halted = false;
        damage = null;
    }

    /** Null while the state is intact. */
    public @Nullable String damage() {
        return damage;
    }

    /** Whether a command may be half applied, so that only a restore may change the state. */
    public boolean isHalted() {
        return halted;
    }

    /** Ends the apply thread's work, and returns the report for the driver. */
    DriverInbox.FatalError fail(Throwable thrown) {
        failed = true;
        if (activity == Activity.APPLYING && !isLibraryRefusal(thrown)) {
            failedIndex = activityIndex;
            applyFailure = thrown;
        }
        String call = isLibraryRefusal(thrown) ? null : machine.calls().origin(thrown);
        String what = activity.text + " " + activityIndex + " failed";
        return new DriverInbox.FatalError(
                what + (call == null ? "" : " in " + call) + ": " + describe(thrown), thrown);
    }

    long failedIndex(Throwable cause) {
        return cause.equals(applyFailure) ? failedIndex : 0;
    }

    private static boolean isLibraryRefusal(Throwable thrown) {
        return thrown instanceof UnsupportedVersionException
                || thrown instanceof MissingCodecException
                || thrown instanceof MachineMismatchException;
    }

    private static String describe(Throwable thrown) {
        if (isLibraryRefusal(thrown)) {
            return String.valueOf(thrown.getMessage());
        }
        return thrown instanceof OutOfMemoryError ? "out of memory" : thrown.toString();
    }
}
