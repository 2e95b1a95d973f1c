package io.jangada.simtools.hosts;

import io.jangada.node.Image;
import io.jangada.node.Loader;
import io.jangada.node.RaftCodec;
import io.jangada.node.TimedStateMachine;
import io.jangada.node.Timers;
import io.jangada.node.TypedStateMachine;
import io.jangada.raft.Bytes;

import java.nio.ByteBuffer;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;

/**
 * The state machine of the simulated groups. Only version 2 of its codec reads negative numbers.
 */
sealed class NumberSet implements TypedStateMachine<Long, Long> {
    private static final RaftCodec<Long> FIRST =
            RaftCodec.ofText(
                    "number",
                    number -> Long.toString(number),
                    text -> Long.parseUnsignedLong(text));
    static final RaftCodec<Long> SECOND =
            RaftCodec.<Long>ofText(
                            "number", number -> Long.toString(number), text -> Long.parseLong(text))
                    .withVersion(2, number -> number < 0);

    /** An upgrade that adds timers, which only the new commands use. */
    static final class Timed extends NumberSet implements TimedStateMachine<Long> {
        private final Timers timers = Timers.create();

        Timed(BooleanSupplier broken) {
            super(/* upgraded= */ true, broken);
        }

        @Override
        public Timers timers() {
            return timers;
        }

        @Override
        public Long apply(long index, Long number) {
            if (number < 0) {
                timers.schedule(number, timers.now().plusSeconds(1));
            }
            return super.apply(index, number);
        }

        @Override
        public void onTimer(long index, long id) {}
    }

    final SortedSet<Long> numbers = new TreeSet<>();
    private final boolean upgraded;
    private final BooleanSupplier broken;

    NumberSet(boolean upgraded, BooleanSupplier broken) {
        this.upgraded = upgraded;
        this.broken = broken;
    }

    @Override
    public RaftCodec<Long> commandCodec() {
        return upgraded ? SECOND : FIRST;
    }

    @Override
    public Long apply(long index, Long number) {
        if (broken.getAsBoolean()) {
            throw new IllegalStateException("the application is broken");
        }
        numbers.add(number);
        return number;
    }

    @Override
    public Image snapshot() {
        ByteBuffer bytes = ByteBuffer.allocate(Long.BYTES * numbers.size());
        numbers.forEach(bytes::putLong);
        return Image.of(Bytes.owned(bytes.array()));
    }

    @Override
    public Loader restorer() {
        return Loader.whole(bytes -> {
            numbers.clear();
            for (ByteBuffer rest = bytes.buffer(); rest.hasRemaining(); ) {
                numbers.add(rest.getLong());
            }
        });
    }
}
