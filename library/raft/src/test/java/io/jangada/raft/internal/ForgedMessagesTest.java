package io.jangada.raft.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.raft.Message;
import io.jangada.raft.Status;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.TreeSet;

/**
 * Replays each message of random runs with one field changed. A server may receive nonsense, but
 * must never do what its own state forbids. If a message proves that Raft's guarantees are broken,
 * the server stops, because continuing would spread the damage.
 */
final class ForgedMessagesTest {
    private static final List<String> EXPECTED_FAILURES =
            List.of(
                    "two leaders in one term",
                    "a committed entry must not be overwritten",
                    "the leader's log conflicts with a committed entry",
                    "the log has lost entries that were durable and acknowledged");

    private final TreeSet<String> failures = new TreeSet<>();
    private int forged;

    @Test
    void forgedMessageAtWorstStopsItsReceiver() {
        for (int seed = 0; seed < 20; seed++) {
            RandomSimulation world = new RandomSimulation(seed, 3);
            world.listener = this::forge;
            world.runWithFaults(600);
        }
        assertThat(failures)
                .isSubsetOf(EXPECTED_FAILURES)
                .hasSizeGreaterThan(EXPECTED_FAILURES.size() / 2);
        assertThat(forged).isGreaterThan(10_000);
    }

    private void forge(Raft raft, Input.Receive received) {
        for (Message message : MessageMutator.variantsOf(received.message())) {
            forged++;
            Raft victim = raft.copy();
            Status before = victim.status();
            try {
                victim.step(new Input.Receive(received.from(), message));
            } catch (IllegalStateException failure) {
                failures.add(String.valueOf(failure.getMessage()));
                continue;
            }
            Status after = victim.status();
            assertThat(after.currentTerm())
                    .as("%s", message)
                    .isBetween(
                            before.currentTerm(),
                            Math.max(before.currentTerm(), message.term()) + 1);
            assertThat(after.commitIndex())
                    .as("%s", message)
                    .isBetween(before.commitIndex(), after.lastLogIndex());
            assertThat(victim.copy()).as("%s", message).isEqualTo(victim);
        }
    }
}
