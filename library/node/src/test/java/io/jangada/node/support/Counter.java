package io.jangada.node.support;

import io.jangada.node.Image;
import io.jangada.node.Loader;
import io.jangada.node.SpaceEffect;
import io.jangada.node.StateMachine;
import io.jangada.node.session.ResultCodec;
import io.jangada.raft.Bytes;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** A state machine that sums its commands, so that a command applied twice is visible. */
public final class Counter implements StateMachine<Long> {
    public long sum;
    public final List<Long> indexes = new ArrayList<>();

    /** Applying this amount fails. */
    public long poison = Long.MIN_VALUE;

    @Override
    public Long apply(long index, Bytes command) {
        if (Long.parseLong(command.text()) == poison) {
            throw new IllegalStateException("poison");
        }
        indexes.add(index);
        sum += Long.parseLong(command.text());
        return sum;
    }

    /** A negative amount frees space, and one with a plus sign is neutral. */
    @Override
    public SpaceEffect spaceEffect(Bytes command) {
        String text = command.text();
        if (text.startsWith("-")) {
            return SpaceEffect.FREES;
        }
        return text.startsWith("+") ? SpaceEffect.NEUTRAL : SpaceEffect.GROWS;
    }

    public final List<Long> indexesWithoutResult = new ArrayList<>();

    @Override
    public void applyWithoutResult(long index, Bytes command) {
        indexesWithoutResult.add(index);
        StateMachine.super.applyWithoutResult(index, command);
    }

    /** The arguments of {@link #clusterVersionRaised}. */
    public final List<Integer> versions = new ArrayList<>();

    @Override
    public void clusterVersionRaised(int version) {
        versions.add(version);
    }

    /** Set it before the member is created. */
    public @Nullable ResultCodec<Long> codec;

    @Override
    public @Nullable ResultCodec<Long> resultCodec() {
        return codec;
    }

    public int backgroundSteps;

    @Override
    public boolean maintain() {
        backgroundSteps = Math.max(0, backgroundSteps - 1);
        return backgroundSteps > 0;
    }

    public int batches;
    public long linger;

    @Override
    public void applied(long index) {
        batches++;
    }

    @Override
    public long linger() {
        return linger;
    }

    /** The number of snapshots that are not closed yet. */
    public int openSnapshots;

    /** The number of snapshots that were taken. */
    public int snapshots;

    public boolean supportsSnapshots = true;

    /** Receives "take", "read" or "close" at each step of a snapshot, and may throw. */
    public Consumer<String> onSnapshotStep = _ -> {};

    @Override
    public @Nullable Image snapshot() {
        if (!supportsSnapshots) {
            return null;
        }
        onSnapshotStep.accept("take");
        snapshots++;
        Image whole = Image.of(Bytes.utf8(Long.toString(sum)));
        openSnapshots++;
        return new Image() {
            private boolean open = true;

            @Override
            public @Nullable Bytes next() {
                onSnapshotStep.accept("read");
                return whole.next();
            }

            @Override
            public void close() {
                openSnapshots -= open ? 1 : 0;
                open = false;
                onSnapshotStep.accept("close");
            }
        };
    }

    @Override
    public Loader restorer() {
        return Loader.whole(bytes -> sum = Long.parseLong(bytes.text()));
    }
}
