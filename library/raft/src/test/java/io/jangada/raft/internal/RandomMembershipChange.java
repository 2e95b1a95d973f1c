package io.jangada.raft.internal;

import io.jangada.raft.Bytes;
import io.jangada.raft.Members;
import io.jangada.raft.ServerId;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Random;
import java.util.TreeSet;

/** Generates random membership changes, which are small and usually valid. */
final class RandomMembershipChange {
    private final Random random;
    private final ServerId[] ids;

    RandomMembershipChange(Random random, ServerId[] ids) {
        this.random = random;
        this.ids = ids;
    }

    /** Adds, removes, promotes or demotes a few servers, or changes the addresses. */
    Members next(Members current) {
        if (current.equals(Members.NONE)) {
            return current;
        }
        TreeSet<ServerId> voters = new TreeSet<>(current.voters());
        TreeSet<ServerId> learners = new TreeSet<>(current.learners());
        TreeSet<ServerId> joining = new TreeSet<>(current.joining());
        Bytes addresses = current.addresses();
        int moves = 1 + random.nextInt(3);
        for (int i = 0; i < moves; i++) {
            switch (random.nextInt(7)) {
                case 0, 1 -> {
                    ServerId more = ids[random.nextInt(ids.length)];
                    if (!voters.contains(more)) {
                        learners.add(more);
                        if (random.nextInt(3) > 0) {
                            joining.add(more);
                        }
                    }
                }
                case 2, 3 -> voters.addAll(pickOne(learners));
                case 4 -> removeUnlessLast(voters, pickOne(voters));
                case 5 -> {
                    List<ServerId> picked = pickOne(voters);
                    removeUnlessLast(voters, picked);
                    learners.addAll(picked);
                }
                default -> addresses = Bytes.utf8("elsewhere " + random.nextInt(5));
            }
            learners.removeAll(voters);
            if (random.nextInt(4) == 0) {
                pickOne(learners).forEach(learners::remove);
            }
            joining.retainAll(learners);
        }
        return new Members(voters, new TreeSet<>(), learners, joining, addresses);
    }

    private List<ServerId> pickOne(Collection<ServerId> servers) {
        List<ServerId> all = new ArrayList<>(servers);
        return all.isEmpty() ? List.of() : List.of(all.get(random.nextInt(all.size())));
    }

    private static void removeUnlessLast(Collection<ServerId> voters, List<ServerId> gone) {
        if (voters.size() > 1) {
            gone.forEach(voters::remove);
        }
    }
}
