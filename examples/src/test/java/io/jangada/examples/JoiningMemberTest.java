package io.jangada.examples;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.node.ChangeOutcome;
import io.jangada.node.Node;
import io.jangada.node.Outcome;
import io.jangada.node.ReadOutcome;
import io.jangada.raft.Bytes;
import io.jangada.raft.Members;
import io.jangada.raft.Refusal;
import io.jangada.raft.ServerId;
import io.jangada.raft.Standing;
import io.jangada.testing.FreePorts;
import io.jangada.transport.Addresses;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("long")
class JoiningMemberTest {
    private static final ServerId FOUR = new ServerId(4);

    @TempDir Path directory;

    @Test
    void runsExample() throws IOException {
        List<String> out = new ArrayList<>();
        JoiningMember.run(directory, addresses(), out::add);
        assertThat(out).hasSize(5);
        assertThat(out.get(0)).startsWith("Applied[").endsWith("result=1]");
        assertThat(out.subList(1, 4))
                .containsExactly("learns: Changed[]", "votes: Changed[]", "goes: Changed[]");
        assertThat(out.get(4)).startsWith("Ready[").endsWith("has counted 1");
    }

    /**
     * The leader stops after the learner was added; the others elect a new one, which promotes it.
     */
    @Test
    void completesJoinWhenLeaderStopsMidway() throws IOException {
        Addresses all = addresses();
        Members three =
                Members.of(new ServerId(1), new ServerId(2), new ServerId(3))
                        .withAddresses(all.encode());
        List<Node<Long>> nodes = new ArrayList<>();
        try {
            for (ServerId id : three.voters()) {
                nodes.add(JoiningMember.start(directory, id, three, all, new AtomicLong()));
            }
            assertThat(nodes.getFirst().propose(Bytes.utf8("a")).join())
                    .isInstanceOf(Outcome.Applied.class);
            AtomicLong count = new AtomicLong();
            Node<Long> fourth = JoiningMember.start(directory, FOUR, Members.NONE, all, count);
            nodes.add(fourth);
            assertThat(JoiningMember.change(nodes.getFirst(), now -> now.withLearner(FOUR)))
                    .isEqualTo(new ChangeOutcome.Changed());
            assertThat(nodes.getFirst().changeMembers(three, three).join())
                    .as("the expected configuration is out of date")
                    .isEqualTo(new ChangeOutcome.Refused(Refusal.CONFIGURATION_CHANGED));

            Node<Long> leader =
                    nodes.stream()
                            .filter(node -> node.status().role() == Standing.LEADER)
                            .findFirst()
                            .orElseThrow();
            ServerId gone = leader.status().self();
            leader.close();
            nodes.remove(leader);
            assertThat(JoiningMember.change(nodes.getFirst(), now -> now.promote(FOUR)))
                    .isEqualTo(new ChangeOutcome.Changed());
            assertThat(JoiningMember.change(fourth, now -> now.without(gone)))
                    .isEqualTo(new ChangeOutcome.Changed());

            // Until it knows the new leader, the read fails.
            long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(30);
            while (!(fourth.read().join() instanceof ReadOutcome.Ready)) {
                assertThat(System.nanoTime()).isLessThan(end);
            }
            assertThat(count).hasValue(1);
            assertThat(fourth.members().voters()).contains(FOUR).doesNotContain(gone).hasSize(3);
        } finally {
            nodes.forEach(Node::close);
        }
    }

    @Test
    void addsAMemberOnlyOnceItsAddressIsKnown() throws IOException {
        ServerId one = new ServerId(1);
        Addresses all = addresses();
        Addresses own = Addresses.NONE.with(one, Objects.requireNonNull(all.urls().get(one)));
        try (Node<Long> node =
                JoiningMember.start(directory, one, Members.of(one), own, new AtomicLong())) {
            assertThat(JoiningMember.change(node, now -> now.withLearner(FOUR)))
                    .isEqualTo(new ChangeOutcome.Refused(Refusal.BAD_CONFIGURATION));
        }

        try (Node<Long> node =
                        JoiningMember.start(
                                directory, one, Members.of(one), all, new AtomicLong());
                Node<Long> _ =
                        JoiningMember.start(directory, FOUR, Members.NONE, all, new AtomicLong())) {
            assertThat(JoiningMember.change(node, now -> now.withLearner(FOUR)))
                    .isEqualTo(new ChangeOutcome.Changed());
            assertThat(JoiningMember.change(node, now -> now.promote(FOUR)))
                    .isEqualTo(new ChangeOutcome.Changed());
        }
    }

    private static Addresses addresses() throws IOException {

        Addresses all = Addresses.NONE;
        for (int id = 1; id <= 4; id++) {

            String url = "http://127.0.0.1:" + FreePorts.free();
            all = all.with(new ServerId(id), List.of(url));
        }

        return all;
    }
}
