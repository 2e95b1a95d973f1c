package io.jangada.sim.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.raft.Bytes;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntFunction;

/** Comparing results by their content, and showing them in messages. */
final class ContentTest {
    private static final class Node {
        final int number;
        final List<Node> links = new ArrayList<>();

        Node(int number) {
            this.number = number;
            links.add(this);
        }
    }

    @Test
    void matchesEqualContentAndOnlyThat() {
        List<IntFunction<Object>> kinds =
                List.of(
                        n -> new byte[] {(byte) n},
                        n -> new long[][] {{n}},
                        n -> ByteBuffer.allocate(4).putInt(0, n),
                        n -> Optional.of(new int[] {n}),
                        n -> Map.of("key", List.of(Bytes.utf8("v" + n))),
                        n -> new IllegalStateException("code " + n),
                        n -> "x".repeat(100_000) + n,
                        AtomicLong::new,
                        BigDecimal::valueOf,
                        Node::new);
        for (IntFunction<Object> kind : kinds) {
            Observation one = new Observation(kind.apply(1));
            assertThat(one.matches(new Observation(kind.apply(1)))).as("%s", one).isTrue();
            assertThat(one.matches(new Observation(kind.apply(2)))).as("%s", one).isFalse();
        }
        assertThat(Content.of(new Node(1)))
                .isEqualTo("Node[number=%s, links=[?]]", new Node(1).number);
    }

    @Test
    void orderCountsInAListButNotInASet() {
        assertThat(Content.of(new LinkedHashSet<>(List.of(1, 2))))
                .isEqualTo(Content.of(new LinkedHashSet<>(List.of(2, 1))));
        assertThat(Content.of(List.of(1, 2))).isNotEqualTo(Content.of(List.of(2, 1)));
    }

    @Test
    void mutableObjectCountsAsItWas() {
        List<Integer> live = new ArrayList<>();
        Observation before = new Observation(live);
        live.add(1);

        assertThat(before.matches(new Observation(List.of()))).isTrue();
        assertThat(before.matches(new Observation(live))).isFalse();
    }

    @Test
    void equalsMayIgnoreAField() {
        record Timed(int value, long nanos) {
            @Override
            public boolean equals(@Nullable Object other) {
                return other instanceof Timed timed && timed.value == value;
            }

            @Override
            public int hashCode() {
                return value;
            }
        }
        assertThat(new Observation(new Timed(1, 5)).matches(new Observation(new Timed(1, 6))))
                .isTrue();
    }

    @Test
    void denselyLinkedGraphTakesBoundedWork() {
        List<Node> nodes = new ArrayList<>();
        for (int i = 0; i < 50; i++) {
            nodes.add(new Node(i));
        }
        nodes.forEach(node -> node.links.addAll(nodes));

        assertThat(Content.of(nodes)).isEqualTo("?");
    }

    @Test
    void showsCommandsOnOneBoundedLine() {
        assertThat(Printable.of(Bytes.utf8("pay São\nJoão %s"))).isEqualTo("\"pay São\\nJoão %s\"");
        assertThat(Printable.of(Bytes.utf8("\033[2J"))).isEqualTo("hex 1b5b324a (4 bytes)");
        assertThat(Printable.of(Bytes.owned(new byte[] {-1, 65}))).isEqualTo("hex ff41 (2 bytes)");
        assertThat(Printable.of(Bytes.utf8("a".repeat(5000))))
                .hasSizeLessThan(250)
                .endsWith("...\" (5000 bytes)");
        assertThat(Printable.of(Bytes.owned(new byte[5000]))).hasSizeLessThan(250);
        assertThat(Printable.line("\033[2J")).isEqualTo("\\u001b[2J");
    }

    @Test
    void showsLongValuesWhereTheyDiffer() {
        String same = "a".repeat(1000);

        assertThat(Printable.contrast(same + "left", same + "right")).endsWith("aleft");
        assertThat(Printable.contrast(Bytes.utf8(same + "left"), Bytes.utf8(same + "right")))
                .endsWith("aleft\" (1004 bytes)");
    }
}
