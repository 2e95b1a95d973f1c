package io.jangada.sim.internal.cluster;

import io.jangada.node.Image;
import io.jangada.node.SeekableImage;
import io.jangada.node.internal.member.Member;
import io.jangada.raft.Bytes;
import io.jangada.raft.ServerId;
import io.jangada.sim.chance.Choice;
import io.jangada.sim.internal.world.HealingGoal;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Makes the state machines of all members throw when a snapshot is taken, read or closed. No member
 * may stop (I23), followers must still catch up (L1), and each member must count its failures and
 * later save a snapshot that covers the failed one (L1).
 */
public final class SnapshotFailures implements Extension, HealingGoal {
    /** For each start of a member, so that its backoff ends within the healing phase. */
    private static final int FAILURES_MAX = 4;

    private static final double FAILURE_CHANCE = 0.6;

    /** The snapshot in progress and its replacement are each written and then verified. */
    private static final int THROTTLED_PASSES = 4;

    /** What a snapshot is taken for. */
    enum Purpose {
        SAVE,
        EXPORT,
        BACKUP
    }

    private enum Step {
        TAKE,
        READ,
        CLOSE,
        NONE
    }

    static final class InjectedException extends RuntimeException {
        private static final long serialVersionUID = 1;

        private InjectedException() {
            super("injected failure", null, false, false);
        }
    }

    private final SimWorld<?> world;
    private final Choice choice;
    private final TreeMap<ServerId, Injector> running = new TreeMap<>();
    private long largestSnapshotBytes;

    public SnapshotFailures(SimWorld<?> world) {
        this.world = world;
        this.choice = world.choice("snapshot failures");
        world.addHealingGoal(this);
    }

    @Override
    public void onStarted(SimHost<?> host, Member<?> member) {
        Injector injector = new Injector(member);
        running.put(host.id, injector);
        host.monitor().failSnapshots(injector);
    }

    @Override
    public String invariant() {
        return "L1";
    }

    @Override
    public @Nullable String missing(List<ServerId> participants) {
        for (ServerId id : participants) {
            Injector injector = running.get(id);
            if (injector == null) {
                continue;
            }
            if (injector.member.status().snapshotIndex() < injector.unsavedIndex) {
                return id + " has replaced its failed snapshot at entry " + injector.unsavedIndex;
            }
            if (injector.member.metrics().snapshotFailures() < injector.failures) {
                return id + " has counted its " + injector.failures + " failed snapshots";
            }
        }
        return null;
    }

    @Override
    public long allowanceNanos() {
        if (running.values().stream().allMatch(injector -> injector.unsavedIndex == 0)) {
            return 0; // No member has a failed snapshot to replace.
        }
        return Duration.ofSeconds(THROTTLED_PASSES * largestSnapshotBytes)
                .dividedBy(world.setup().snapshots().bytesPerSecond())
                .toNanos();
    }

    /** The failures of one start of a member. */
    final class Injector {
        private final Member<?> member;
        private int failures;
        private long unsavedIndex;

        private Injector(Member<?> member) {
            this.member = member;
        }

        @Nullable Image capture(Purpose purpose, long index, Supplier<@Nullable Image> machine) {
            Step failing =
                    choice.happens(FAILURE_CHANCE)
                            ? List.of(Step.TAKE, Step.READ, Step.CLOSE).get(choice.below(3))
                            : Step.NONE;
            Consumer<Step> onStep =
                    step -> {
                        if (step == failing) {
                            fail(purpose, step, index);
                        }
                    };
            onStep.accept(Step.TAKE);
            Image image = machine.get();
            if (image == null || purpose == Purpose.BACKUP) { // The member does not read a backup.
                return image;
            }
            return image instanceof SeekableImage seekable
                    ? new FailingSeekableImage(seekable, onStep)
                    : new FailingImage(image, onStep);
        }

        private void fail(Purpose purpose, Step step, long index) {
            boolean over = failures == FAILURES_MAX || !world.isFaultPhase();
            if (over || (step == Step.READ && choice.happens(0.5))) { // A later read may fail.
                return;
            }
            failures++;
            if (purpose == Purpose.SAVE && step != Step.CLOSE) {
                unsavedIndex = Math.max(unsavedIndex, index);
            }
            world.count("snapshot failure " + purpose + " " + step);
            throw new InjectedException();
        }
    }

    private class FailingImage implements Image {
        private final Image image;
        final Consumer<Step> onStep;
        private long bytesRead;

        FailingImage(Image image, Consumer<Step> onStep) {
            this.image = image;
            this.onStep = onStep;
        }

        @Override
        public @Nullable Bytes next() {
            onStep.accept(Step.READ);
            Bytes piece = image.next();
            bytesRead += piece == null ? 0 : piece.size();
            largestSnapshotBytes = Math.max(largestSnapshotBytes, bytesRead);
            return piece;
        }

        @Override
        public void close() {
            image.close();
            onStep.accept(Step.CLOSE);
        }
    }

    private final class FailingSeekableImage extends FailingImage implements SeekableImage {
        private final SeekableImage seekable;

        FailingSeekableImage(SeekableImage image, Consumer<Step> onStep) {
            super(image, onStep);
            this.seekable = image;
        }

        @Override
        public long size() {
            return seekable.size();
        }

        @Override
        public Bytes read(long offset, int length) {
            onStep.accept(Step.READ);
            return seekable.read(offset, length);
        }
    }
}
