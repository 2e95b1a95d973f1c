package io.jangada.e2e.failover;

import io.jangada.e2e.support.EndToEndCluster;

import java.util.List;
import java.util.Random;

/** A fault of one member process, chosen at random and printed when it is injected. */
sealed interface ProcessFault {
    int member();

    /** Returns the name under which faults of this kind are counted. */
    String kind();

    /** Returns whether packets from one member to another are dropped. */
    default boolean drops(int from, int to) {
        return false;
    }

    /** SIGKILL, then a restart. */
    record Killed(int member) implements ProcessFault {
        @Override
        public String kind() {
            return "kills";
        }
    }

    /**
     * Like {@link Killed}, with a second kill {@code millis} after the restart, possibly during
     * recovery.
     */
    record KilledTwice(int member, int millis) implements ProcessFault {
        @Override
        public String kind() {
            return "kills";
        }
    }

    /** SIGSTOP, and SIGCONT. */
    record Paused(int member) implements ProcessFault {
        @Override
        public String kind() {
            return "pauses";
        }
    }

    /** Some links of a member are cut. */
    record Partitioned(int member, CutLinks links) implements ProcessFault {
        @Override
        public String kind() {
            return "partitions";
        }

        @Override
        public boolean drops(int from, int to) {
            int next = (member + 1) % EndToEndCluster.MEMBERS;
            return switch (links) {
                case ALL -> from == member || to == member;
                case TO_IT -> to == member;
                case FROM_IT -> from == member;
                case WITH_NEXT -> (from == member && to == next) || (from == next && to == member);
                case FROM_NEXT -> from == next && to == member;
            };
        }
    }

    /** Which of the member's links are cut, and in which direction. */
    enum CutLinks {
        ALL,
        TO_IT,
        FROM_IT,
        WITH_NEXT,
        FROM_NEXT
    }

    /** A write or fsync of the write-ahead log fails. Only ENOSPC leaves the member running. */
    record FailingDisk(int member, String call, String error, int nth) implements ProcessFault {
        @Override
        public String kind() {
            return "failing disks";
        }
    }

    /** Each fsync of the write-ahead log takes longer. */
    record SlowDisk(int member, int millis) implements ProcessFault {
        @Override
        public String kind() {
            return "slow disks";
        }
    }

    /** The wall clock jumps, and jumps back when the fault is healed. */
    record ClockJump(int member, int seconds) implements ProcessFault {
        @Override
        public String kind() {
            return "false clocks";
        }
    }

    /** Returns a random fault for a member. Partitions are the most likely. */
    static ProcessFault random(int member, Random random) {
        return switch (random.nextInt(9)) {
            case 0 -> new Killed(member);
            case 1 -> new KilledTwice(member, random.nextInt(50, 1_500));
            case 2 -> new Paused(member);
            case 3 ->
                    new FailingDisk(
                            member,
                            pick(random, List.of("fdatasync", "pwrite64")),
                            pick(random, List.of("EIO", "ENOSPC")),
                            random.nextInt(1, 20));
            case 4 -> new SlowDisk(member, random.nextInt(20, 400));
            case 5 ->
                    new ClockJump(
                            member, random.nextInt(600, 36_000) * (random.nextBoolean() ? 1 : -1));
            default -> new Partitioned(member, pick(random, List.of(CutLinks.values())));
        };
    }

    private static <T> T pick(Random random, List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
