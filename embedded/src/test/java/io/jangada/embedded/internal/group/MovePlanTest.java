package io.jangada.embedded.internal.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.embedded.FailureReason;
import io.jangada.embedded.RaftException;
import io.jangada.embedded.internal.member.Memberships;
import io.jangada.embedded.internal.membership.MembershipChange;
import io.jangada.raft.Members;
import io.jangada.raft.ServerId;
import io.jangada.transport.Addresses;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Interleaves the membership changes of moves and replacements, any of which may stall for good.
 */
class MovePlanTest {
    private static final List<String> HOSTS =
            IntStream.rangeClosed(1, 5).mapToObj(port -> "http://127.0.0.1:" + port).toList();
    private final Random random = new Random(1);
    private final List<Runnable> pending = new ArrayList<>();
    private Members members = Members.NONE;
    private int finished;

    private void apply(MembershipChange change) {
        members = change.applyTo(members, Memberships::addressesOf);
    }

    private void begin() {
        String from = HOSTS.get(random.nextInt(HOSTS.size()));
        String to = HOSTS.get(random.nextInt(HOSTS.size()));
        MovePlan plan = new MovePlan(7, members, from.equals(to) ? "" : from, to);
        plan.requirePossible();
        ServerId listed = plan.listed();
        if (listed != null && random.nextBoolean()) {
            finishLater(plan, listed);
        } else if (listed != null || plan.source() != null) {
            pending.add(() -> join(plan));
        }
    }

    private void join(MovePlan plan) {
        MembershipChange.Join join = plan.newJoin(random::nextLong);
        plan.requireJoinable(join.id(), members);
        if (members.voters().size() == 1) {
            return;
        }
        apply(join);
        finishLater(plan, join.id());
        pending.add(() -> {
            plan.requireRevocable(join.id(), members);
            apply(new MembershipChange.Remove(join.id()));
        });
    }

    private void finishLater(MovePlan plan, ServerId target) {
        pending.add(() ->
                members = members.joining().contains(target) ? members.promote(target) : members);
        ServerId source = plan.source();
        if (source != null) {
            pending.add(() -> {
                plan.requireVoter(target, members);
                apply(new MembershipChange.Remove(source));
                finished++;
            });
        }
    }

    @Test
    void everySlotKeepsOneOrTwoMembers() {
        for (int run = 0; run < 100; run++) {
            Addresses founders = Addresses.NONE;
            for (int id = 1; id <= 3; id++) {
                founders = founders.with(new ServerId(id), List.of(HOSTS.get(id)));
            }
            members =
                    founders.storeIn(Members.of(founders.urls().keySet().toArray(ServerId[]::new)));
            pending.clear();
            for (int step = 0; step < 200; step++) {
                int next = random.nextInt(pending.size() + 6);
                try {
                    if (next < pending.size()) {
                        pending.remove(next).run();
                    } else {
                        begin();
                    }
                } catch (RaftException refused) {
                    assertThat(refused.reason()).isEqualTo(FailureReason.INVALID);
                }
                assertThat(
                                members.all().stream()
                                        .map(id -> id.value() % (1 << 20))
                                        .sorted()
                                        .map(String::valueOf)
                                        .collect(Collectors.joining()))
                        .matches("11?22?33?");
            }
        }
        assertThat(finished).isGreaterThan(100);
    }
}
