package io.jangada.node.internal.recorder;

import io.jangada.node.internal.observe.Observer;
import io.jangada.node.internal.runtime.Agent;
import io.jangada.node.storage.Disk;
import io.jangada.node.storage.Payload;
import io.jangada.raft.Bytes;
import io.jangada.raft.ServerId;
import io.jangada.raft.Settings;
import io.jangada.raft.internal.CodecBuffer;
import io.jangada.raft.internal.Input;
import io.jangada.raft.internal.Output;
import io.jangada.raft.internal.Raft;
import io.jangada.raft.internal.RepairInput;
import io.jangada.raft.internal.Timeouts;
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
 * <p>The driver thread appends records in memory, and the recorder's own thread writes them. The
 * lock between the two is held to copy one record or to take the list, never during I/O. If the
 * disk cannot keep up, inputs are skipped and recording resumes with a fresh copy of the core's
 * state.
 *
 * <p>A busy member would fill the file with routine within seconds, at a cost to each request. It
 * therefore only holds its latest steps, as they are, behind a copy of the state. They are recorded
 * when something happens or the load ends.
 *
 * <p>Each half of the file starts with the core's state, so it can be replayed by itself. For a
 * long log that state has the sizes of the newest entries only, which keeps it small and does not
 * stall the driver. A state that is still too large is omitted, and that half has only inputs.
 */
public final class FlightRecorder implements Agent {
    private static final System.Logger LOG = System.getLogger(FlightRecorder.class.getName());
    private static final int BUFFER_BYTES = 64 << 10;

    /** The least size of the first buffer after a write. An idle member records little. */
    private static final int FIRST_BUFFER_BYTES = 256;

    private static final int DRAWS_MAX = 16;
    private static final long[] NO_DRAWS = {};

    /** The pause between two writes while the member's state changes. */
    private static final long ACTIVE_PAUSE_NANOS = 50_000_000;

    /** An idle member records less than this in a second. */
    private static final int IDLE_BYTES_MAX = 16 << 10;

    /**
     * A member is busy if it takes this many steps within as many heartbeat intervals as follow.
     */
    private static final int WINDOW_STEPS = 1024;

    private static final int WINDOW_HEARTBEATS = 20;

    /** A smaller half might not take the steps of a window, so such a file gets every step. */
    private static final int HOLDING_HALF_BYTES_MIN = 1 << 20;

    /** The number of entries whose sizes a held state has. A busy member copies it often. */
    private static final int HELD_SIZES_MAX = 2048;

    /** {@code outputs} is null if the step has thrown. */
    @SuppressWarnings("ArrayRecordComponent") // It is never compared.
    private record Step(Input input, long[] draws, @Nullable List<Output> outputs) {}

    /** The steps of the current window, and the state before them. */
    private record Held(Bytes state, long lastIndex, List<Step> steps) {}

    /** Consecutive frames. The flag is set if the first of them starts a new half. */
    private record FrameBuffer(boolean startsHalf, ByteBuffer frames) {
        FrameBuffer withRoomFor(int bytes) {
            int capacity = Math.min(4 * (frames.position() + bytes), BUFFER_BYTES);
            return new FrameBuffer(startsHalf, ByteBuffer.allocate(capacity).put(frames.flip()));
        }
    }

    private final ServerId self;
    private final Settings settings;
    private final int halfBytes;
    private final FlightRecorderWriter file;
    private final Object writeLock = new Object();
    private volatile boolean disabled;

    // Owned by the driver thread.
    private final long[] draws = new long[DRAWS_MAX];
    private int drawCount;
    private final CodecBuffer input = new CodecBuffer();
    private final OutputHash outputHash = new OutputHash();

    /** Whether {@link #input} holds the input of the step in progress. */
    private boolean recordsStep;

    /** At least {@link #pendingBytes}, which only the driver raises. */
    private long pendingBytesBound;

    private int remainingBytes;

    /** The number of steps recorded in this half, or -1 if the next half will not continue it. */
    private int steps = -1;

    private boolean overloaded;

    /** Null unless the member is busy. */
    private @Nullable Held held;

    private @Nullable Input stepInput;
    private int windowSteps;

    // On the core's clock.
    private long nowNanos;
    private long windowStartNanos;

    // Guarded by the lock of this list.
    private final List<FrameBuffer> pending = new ArrayList<>();
    private long pendingBytes;

    /** Room for a little more than the last write had. */
    private int firstBufferBytes = FIRST_BUFFER_BYTES;

    /** Whether more than an idle member's heartbeats was recorded since the last paced turn. */
    private boolean active;

    /** Set while the paced agent sleeps for longer than {@link #ACTIVE_PAUSE_NANOS}. */
    private @Nullable Runnable idleWake;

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
        Check.that(
                disabled || halfBytes >= FlightRecorderFormat.HALF_BYTES_MIN,
                "the flight recorder size must be 0 or at least 8192 bytes, was " + bytes);
    }

    /** Wraps the core's random source so that every draw is recorded. */
    public Timeouts recordDraws(Timeouts random) {
        return (min, max) -> {
            long draw = random.draw(min, max);
            if (drawCount < DRAWS_MAX) {
                draws[drawCount] = draw;
            }
            drawCount++;
            return draw;
        };
    }

    /** Wraps the core's observer so that every step is recorded. */
    public Observer recordSteps(Observer next) {
        return new Observer() {
            @Override
            public void stepping(Raft raft, Input input) {
                next.stepping(raft, input);
                if (input instanceof Input.Tick(long now)) {
                    nowNanos = now;
                }
                if (++windowSteps > WINDOW_STEPS
                        || nowNanos - windowStartNanos > WINDOW_HEARTBEATS * settings.heartbeat()) {
                    startWindow(raft);
                }
                recordsStep = held == null && !disabled && prepare(raft, input);
                stepInput = input;
                drawCount = 0;
            }

            @Override
            public void stepped(
                    Raft raft, Input input, List<Payload> payloads, List<Output> outputs) {
                if (held != null) {
                    held.steps().add(new Step(input, copyDraws(), outputs));
                } else if (recordsStep) {
                    record(FlightRecorderFormat.STEP, outputs);
                }
                stepInput = null;
                next.stepped(raft, input, payloads, outputs);
            }

            @Override
            public void repaired(Raft raft, RepairInput input, List<Output> outputs) {
                recordHeldSteps();
                interrupt();
                next.repaired(raft, input, outputs);
            }

            @Override
            public void commitIndexRestored(Raft raft, List<Output> outputs) {
                recordHeldSteps();
                interrupt();
                next.commitIndexRestored(raft, outputs);
            }
        };
    }

    /** Writes at once: the process may halt next, and the last input explains why. */
    public void onStepFailed() {
        if (held != null && stepInput != null) {
            held.steps().add(new Step(stepInput, copyDraws(), null));
        }
        recordHeldSteps();
        record(FlightRecorderFormat.BROKEN, List.of());
        doWork();
    }

    private long[] copyDraws() {
        return drawCount == 0 ? NO_DRAWS : Arrays.copyOf(draws, Math.min(drawCount, DRAWS_MAX));
    }

    private void startWindow(Raft raft) {
        if (windowSteps > WINDOW_STEPS && halfBytes >= HOLDING_HALF_BYTES_MIN && !disabled) {
            interrupt();
            hold(raft);
        } else {
            recordHeldSteps();
        }
        windowSteps = 1;
        windowStartNanos = nowNanos;
    }

    private void hold(Raft raft) {
        try {
            held =
                    new Held(
                            raft.encode(HELD_SIZES_MAX),
                            raft.status().lastLogIndex(),
                            new ArrayList<>(WINDOW_STEPS));
        } catch (RuntimeException failed) {
            held = null;
            disable("the Raft state could not be recorded", failed);
        }
    }

    /**
     * Records what led to an event that is worth keeping, and at least a window of steps after it.
     * Call it between two steps.
     */
    public void recordHeldSteps() {
        Held last = held;
        held = null;
        windowSteps = 0;
        if (last == null || disabled || checkOverloaded()) {
            return;
        }
        try {
            startHalf(last.state(), last.lastIndex());
            for (Step step : last.steps()) {
                if (!tryRecord(step)) {
                    interrupt();
                    return;
                }
            }
        } catch (RuntimeException failed) {
            disable("an input could not be recorded", failed);
        }
    }

    /** Returns false if the half has no room for the step. */
    private boolean tryRecord(Step step) {
        input.encode(step.input());
        drawCount = step.draws().length;
        if (remainingBytes < frameBytes(input.size(), drawCount)) {
            return false;
        }
        System.arraycopy(step.draws(), 0, draws, 0, drawCount);
        recordsStep = true;
        if (step.outputs() == null) {
            record(FlightRecorderFormat.BROKEN, List.of());
        } else {
            record(FlightRecorderFormat.STEP, step.outputs());
        }
        return true;
    }

    /** After a repair or a skipped input, the next step starts from a copy of the state. */
    private void interrupt() {
        remainingBytes = 0;
        steps = -1;
    }

    /**
     * Encodes the input and starts a new half if it does not fit. Returns false if the input is
     * skipped.
     */
    private boolean prepare(Raft raft, Input next) {
        try {
            input.encode(next);
            int neededBytes = frameBytes(input.size(), DRAWS_MAX);
            if (checkOverloaded()) {
                return false;
            }
            if (remainingBytes < neededBytes) {
                startHalf(
                        raft.encode(FlightRecorderFormat.entrySizesMax(halfBytes)),
                        raft.status().lastLogIndex());
            }
            if (remainingBytes < neededBytes) {
                disable(
                        "an input of " + input.size() + " bytes does not fit into half of the file",
                        null);
            }
            return true;
        } catch (RuntimeException failed) {
            disable("the Raft state could not be recorded", failed);
            return false;
        }
    }

    private void record(byte kind, List<Output> outputs) {
        if (disabled || !recordsStep) {
            return;
        }
        recordsStep = false;
        try {
            Check.that(
                    drawCount <= DRAWS_MAX, "a step made more than " + DRAWS_MAX + " random draws");
            int size = frameBytes(input.size(), drawCount);
            int hash = outputHash.of(outputs);
            Runnable wake = null;
            synchronized (pending) {
                ByteBuffer frames = beginFrame(false, size);
                frames.put(kind).putInt(outputs.size()).putInt(hash).put((byte) drawCount);
                for (int i = 0; i < drawCount; i++) {
                    frames.putLong(draws[i]);
                }
                input.writeTo(frames);
                if (!active
                        && (pendingBytes > Math.min(IDLE_BYTES_MAX, halfBytes / 4)
                                || changesState(outputs))) {
                    active = true;
                    wake = idleWake;
                }
            }
            if (wake != null) {
                wake.run();
            }
            remainingBytes -= size;
            steps++;
        } catch (RuntimeException failed) {
            disable("an input could not be recorded", failed);
        }
    }

    private static boolean changesState(List<Output> outputs) {
        for (Output output : outputs) {
            if (!(output instanceof Output.Send || output instanceof Output.ReadReady)) {
                return true;
            }
        }
        return false;
    }

    private static int frameBytes(int input, int draws) {
        return FlightRecorderFormat.FRAME_HEADER_BYTES
                + FlightRecorderFormat.STEP_BYTES
                + 8 * draws
                + input;
    }

    private void startHalf(Bytes encoded, long entries) {
        Bytes state = encoded.size() > halfBytes / 2 ? Bytes.EMPTY : encoded;
        int size =
                FlightRecorderFormat.FRAME_HEADER_BYTES
                        + FlightRecorderFormat.BEGIN_BYTES
                        + state.size();
        synchronized (pending) {
            ByteBuffer frames = beginFrame(true, size);
            frames.put(FlightRecorderFormat.BEGIN).putLong(self.value());
            FlightRecorderFormat.writeSettings(frames, settings);
            frames.putInt(steps).putLong(entries);
            frames.put((byte) (state.isEmpty() ? 0 : 1));
            state.writeTo(frames);
        }
        remainingBytes = halfBytes - FlightRecorderFormat.HEADER_BYTES - size;
        steps = 0;
    }

    /**
     * Returns whether the disk has fallen behind. Recording resumes only when the whole backlog is
     * written, so that there is one gap and not many.
     */
    private boolean checkOverloaded() {
        if (!overloaded && pendingBytesBound <= halfBytes) {
            return false;
        }
        synchronized (pending) {
            overloaded = pendingBytes > (overloaded ? 0 : halfBytes);
        }
        if (overloaded) {
            interrupt();
        }
        return overloaded;
    }

    /** Starts a frame of {@code size} bytes. Call it and fill the buffer under the lock. */
    private ByteBuffer beginFrame(boolean startsHalf, int size) {
        pendingBytes += size;
        pendingBytesBound = pendingBytes;
        if (startsHalf
                || pending.isEmpty()
                || pending.getLast().frames().position() + size > BUFFER_BYTES) {
            int capacity = Math.max(pending.isEmpty() ? firstBufferBytes : BUFFER_BYTES, size);
            pending.add(new FrameBuffer(startsHalf, ByteBuffer.allocate(capacity)));
        } else if (pending.getLast().frames().remaining() < size) {
            pending.add(pending.removeLast().withRoomFor(size));
        }
        ByteBuffer frames = pending.getLast().frames();
        return frames.putInt(size - FlightRecorderFormat.FRAME_HEADER_BYTES).putInt(0);
    }

    /** Writes the buffered frames. Returns false if there were none. */
    @Override
    public boolean doWork() {
        // A second lock keeps the buffers in order when the driver writes after a broken invariant.
        synchronized (writeLock) {
            List<FrameBuffer> taken = take();
            if (disabled) {
                return false;
            }
            try {
                for (FrameBuffer buffer : taken) {
                    file.write(buffer.startsHalf(), buffer.frames().flip());
                }
            } catch (IOException | RuntimeException failed) {
                disable("its file cannot be written", failed);
            }
            return !taken.isEmpty();
        }
    }

    /**
     * Returns an agent that writes every 50 ms while the member's state changes, and otherwise
     * after its default idle time. The driver calls {@code wake} at the first change after such a
     * pause.
     */
    public Agent paced(Runnable wake) {
        return new Agent() {
            private boolean idle;

            @Override
            public boolean doWork() {
                synchronized (pending) {
                    idle = !active;
                    idleWake = idle ? wake : null;
                    active = false;
                }
                FlightRecorder.this.doWork();
                return false; // Another turn at once would write a few records at a time.
            }

            @Override
            public long patience(long usualNanos) {
                return idle ? usualNanos : Math.min(usualNanos, ACTIVE_PAUSE_NANOS);
            }
        };
    }

    private List<FrameBuffer> take() {
        synchronized (pending) {
            List<FrameBuffer> taken = List.copyOf(pending);
            pending.clear();
            firstBufferBytes =
                    Math.clamp(pendingBytes + pendingBytes / 4, FIRST_BUFFER_BYTES, BUFFER_BYTES);
            pendingBytes = 0;
            return taken;
        }
    }

    private void disable(String why, @Nullable Exception cause) {
        if (!disabled) {
            disabled = true;
            String reason = cause == null ? why : why + ": " + cause;
            LOG.log(
                    Level.WARNING,
                    "the flight recorder of member "
                            + self
                            + " is disabled until the next start: "
                            + reason);
        }
    }

    /** The number of buffered bytes that are not written yet. */
    public long pendingBytes() {
        synchronized (pending) {
            return pendingBytes;
        }
    }

    public boolean isDisabled() {
        return disabled;
    }
}
