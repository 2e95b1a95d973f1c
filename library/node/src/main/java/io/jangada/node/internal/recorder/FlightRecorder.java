package io.jangada.node.internal.recorder;

import io.jangada.node.internal.observe.Observer;
import io.jangada.node.runtime.Agent;
import io.jangada.node.storage.Disk;
import io.jangada.node.storage.Payload;
import io.jangada.raft.Bytes;
import io.jangada.raft.ServerId;
import io.jangada.raft.Settings;
import io.jangada.raft.Timeouts;
import io.jangada.raft.internal.CodecBuffer;
import io.jangada.raft.internal.Input;
import io.jangada.raft.internal.Output;
import io.jangada.raft.internal.Raft;
import io.jangada.raft.internal.RepairInput;
import io.jangada.raft.internal.check.Check;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.lang.System.Logger.Level;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Records the most recent inputs and random draws of the Raft core in a ring file ({@link
 * FlightRecorderFormat}), so that {@link Replay} can reproduce what a member did. It never stops
 * the member: a failure disables the recorder and logs one warning.
 *
 * <p>The driver thread queues a frame for each step, and the recorder's own thread writes them. If
 * the disk cannot keep up, steps are skipped, and a new half begins with a copy of the core's
 * state.
 *
 * <p>A busy member would fill the file with routine within seconds, at a cost to each request. It
 * therefore only holds its latest steps, as they are, behind a copy of the state. They are recorded
 * when something happens or the load ends.
 */
public final class FlightRecorder implements Agent {
    private static final System.Logger LOG = System.getLogger(FlightRecorder.class.getName());
    private static final long[] NO_DRAWS = {};

    /** The pause between two writes while the member's state changes. */
    private static final long ACTIVE_PAUSE_NANOS = 50_000_000;

    /** An idle member records less than this in a second. */
    private static final int IDLE_BYTES_MAX = 16 << 10;

    /** A member is busy if it takes this many steps within as many heartbeats as follow. */
    private static final int WINDOW_STEPS = 1024;

    private static final int WINDOW_HEARTBEATS = 20;

    /** A smaller half might not take the steps of a window, so such a file gets every step. */
    private static final int HOLDING_HALF_BYTES_MIN = 1 << 20;

    /**
     * A held state is renewed after so many steps, or fewer if a half lacks these bytes for each.
     */
    private static final int HELD_STEPS_MAX = 4 * WINDOW_STEPS;

    private static final int HELD_STEP_BYTES = 512;

    /** The most entries whose sizes a held state has. */
    private static final int HELD_SIZES_MAX = 2048;

    /** A half ends when less than this part of it is left, so that nearly any step fits. */
    private static final int SPARE_DIVISOR = 16;

    @SuppressWarnings("ArrayRecordComponent") // It is never compared.
    private record Step(Input input, long[] draws, List<Output> outputs) {}

    /** The latest steps, and the state before them. */
    private record Held(Bytes state, long lastIndex, List<Step> steps) {}

    private final ServerId self;
    private final Settings settings;
    private final int halfBytes;
    private final FlightRecorderWriter file;

    private final FrameQueue pending = new FrameQueue();
    private volatile boolean disabled;

    /** Whether more than an idle member's heartbeats was recorded since the last paced turn. */
    private volatile boolean active;

    /** Set while the paced agent sleeps for longer than {@link #ACTIVE_PAUSE_NANOS}. */
    private volatile @Nullable Runnable idleWake;

    // Owned by the driver thread.
    private final OutputHash hash = new OutputHash();
    private final CodecBuffer encodedInput = new CodecBuffer();
    private ByteBuffer frame = ByteBuffer.allocate(0);
    private @Nullable Input stepInput;
    private long[] draws = NO_DRAWS;
    private int remainingBytes;

    /** The number of steps in this half, or -1 if a step is missing, so that none can follow. */
    private int steps = -1;

    /** Null unless the member is busy. */
    private @Nullable Held held;

    private int windowSteps;

    // On the core's clock.
    private long nowNanos;
    private long windowEndNanos;

    /**
     * Creates a recorder whose file on {@code disk} has the given size: at least 8192 bytes, or 0
     * to disable it.
     *
     * @param settings the settings of the Raft core
     */
    public FlightRecorder(Disk disk, int bytes, ServerId self, Settings settings) {
        this.self = self;
        this.settings = settings;
        this.halfBytes = bytes / 2;
        this.file = new FlightRecorderWriter(disk, halfBytes);
        this.disabled = bytes == 0;
        this.windowEndNanos = WINDOW_HEARTBEATS * settings.heartbeat();
        Check.that(
                disabled || halfBytes >= FlightRecorderFormat.HALF_BYTES_MIN,
                "the flight recorder size must be 0 or at least 8192 bytes, was " + bytes);
    }

    /** Wraps the core's random source so that every draw is recorded. */
    public Timeouts recordDraws(Timeouts random) {
        if (disabled) {
            return random;
        }
        return (min, max) -> {
            draws = Arrays.copyOf(draws, draws.length + 1);
            draws[draws.length - 1] = random.draw(min, max);
            return draws[draws.length - 1];
        };
    }

    /** Wraps the core's observer so that every step is recorded. */
    public Observer recordSteps(Observer next) {
        if (disabled) {
            return next;
        }
        return new Observer() {
            @Override
            public void stepping(Raft raft, Input input) {
                next.stepping(raft, input);
                if (input instanceof Input.Tick tick) {
                    nowNanos = tick.now();
                }
                if (++windowSteps > WINDOW_STEPS || held == null || nowNanos - windowEndNanos > 0) {
                    prepare(raft);
                }
                stepInput = input;
                draws = NO_DRAWS;
            }

            @Override
            public void stepped(
                    Raft raft, Input input, List<Payload> payloads, List<Output> outputs) {
                if (held != null) {
                    held.steps().add(new Step(input, draws, outputs));
                } else {
                    record(input, draws, outputs);
                }
                stepInput = null;
                next.stepped(raft, input, payloads, outputs);
            }

            @Override
            public void repaired(Raft raft, RepairInput input, List<Output> outputs) {
                endHalf();
                next.repaired(raft, input, outputs);
            }

            @Override
            public void commitIndexRestored(Raft raft, List<Output> outputs) {
                endHalf();
                next.commitIndexRestored(raft, outputs);
            }
        };
    }

    /** Copies the core's state if the next step begins a window of a busy member, or a half. */
    private void prepare(Raft raft) {
        try {
            if (windowSteps > WINDOW_STEPS || nowNanos - windowEndNanos > 0) {
                startWindow(raft);
            }
            // After a gap, the backlog must shrink first, so that there are not many gaps.
            boolean due =
                    steps < 0
                            ? pendingBytes() < halfBytes / 2
                            : remainingBytes < halfBytes / SPARE_DIVISOR;
            if (due && held == null && !disabled) {
                long sizesMax = FlightRecorderFormat.entrySizesMax(halfBytes);
                startHalf(raft.encode(sizesMax), raft.status().lastLogIndex());
            }
        } catch (RuntimeException failed) {
            held = null;
            disable("the Raft state could not be recorded", failed);
        }
    }

    private void startWindow(Raft raft) {
        if (windowSteps <= WINDOW_STEPS || halfBytes < HOLDING_HALF_BYTES_MIN || disabled) {
            recordHeldSteps();
        } else if (held == null
                || held.steps().size() >= Math.min(HELD_STEPS_MAX, halfBytes / HELD_STEP_BYTES)) {
            Bytes state = raft.encode(HELD_SIZES_MAX);
            held = new Held(state, raft.status().lastLogIndex(), new ArrayList<>(HELD_STEPS_MAX));
            steps = -1;
        }
        windowSteps = 1;
        windowEndNanos = nowNanos + WINDOW_HEARTBEATS * settings.heartbeat();
    }

    /** The core has changed in a way that no step shows. */
    private void endHalf() {
        recordHeldSteps();
        steps = -1;
    }

    /**
     * Records what led to an event that is worth keeping, and at least a window of steps after it.
     * Call it between two steps.
     */
    public void recordHeldSteps() {
        Held last = held;
        held = null;
        windowSteps = 0;
        if (last != null && !disabled && pendingBytes() <= halfBytes) {
            startHalf(last.state(), last.lastIndex());
            last.steps().forEach(step -> record(step.input(), step.draws(), step.outputs()));
        }
    }

    /** Writes at once: the process may halt next, and the last input explains why. */
    public void onStepFailed() {
        recordHeldSteps();
        if (stepInput != null) {
            record(stepInput, draws, null);
            stepInput = null;
        }
        doWork();
    }

    /** A state that is too large is omitted, and that half has only inputs. */
    private void startHalf(Bytes state, long lastIndex) {
        Bytes kept = state.size() > halfBytes / 2 ? Bytes.EMPTY : state;
        remainingBytes = halfBytes - FlightRecorderFormat.HEADER_BYTES;
        enqueue(FlightRecorderFormat.begin(self, settings, steps, lastIndex, kept));
        steps = 0;
    }

    /** {@code outputs} is null if the step has thrown. */
    private void record(Input input, long[] drawn, @Nullable List<Output> outputs) {
        if (steps < 0 || disabled) {
            return;
        }
        try {
            encodedInput.encode(input);
            frame = FlightRecorderFormat.step(frame, encodedInput, drawn, outputs, hash);
        } catch (RuntimeException failed) {
            disable("an input could not be recorded", failed);
            return;
        }
        if (frame.limit() > remainingBytes || pendingBytes() > halfBytes) {
            steps = -1;
            return;
        }
        enqueue(frame);
        steps++;
        if (!active && (isBacklogLarge() || changesState(outputs))) {
            active = true;
            Runnable wake = idleWake;
            if (wake != null) {
                wake.run();
            }
        }
    }

    private void enqueue(ByteBuffer complete) {
        remainingBytes -= complete.limit();
        pending.add(complete);
    }

    private boolean isBacklogLarge() {
        return pendingBytes() > Math.min(IDLE_BYTES_MAX, halfBytes / 4);
    }

    private static boolean changesState(@Nullable List<Output> outputs) {
        for (int i = 0; outputs != null && i < outputs.size(); i++) {
            Output output = outputs.get(i);
            if (!(output instanceof Output.Send || output instanceof Output.ReadReady)) {
                return true;
            }
        }
        return outputs == null;
    }

    /**
     * Writes the queued frames, and returns false if there were none. The lock keeps them in order
     * when the driver writes after a broken invariant.
     */
    @Override
    public synchronized boolean doWork() {
        byte[] frames = pending.takeAll();
        if (disabled || frames.length == 0) {
            return false;
        }
        try {
            file.write(frames);
        } catch (IOException | RuntimeException failed) {
            disable("its file cannot be written", failed);
        }
        return true;
    }

    /**
     * Returns an agent that writes every 50 ms while the member's state changes, and otherwise
     * after its default idle time. The driver calls {@code wake} at the first change after such a
     * pause.
     */
    public Agent paced(Runnable wake) {
        return Agent.of(
                () -> {
                    idleWake = active ? null : wake;
                    active = false;
                    doWork();
                    return false; // Another turn at once would write a few frames at a time.
                },
                usual -> idleWake != null ? usual : Math.min(usual, ACTIVE_PAUSE_NANOS));
    }

    private void disable(String why, Exception cause) {
        if (!disabled) {
            disabled = true;
            LOG.log(
                    Level.WARNING,
                    "the flight recorder of member %s is disabled until the next start: %s: %s"
                            .formatted(self, why, cause));
        }
    }

    /** The number of queued bytes that are not written yet. */
    public long pendingBytes() {
        return pending.bytes();
    }

    public boolean isDisabled() {
        return disabled;
    }
}
