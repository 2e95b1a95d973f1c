package io.jangada.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.raft.Bytes;
import io.jangada.raft.Members;
import io.jangada.raft.ServerId;
import io.jangada.raft.Settings;
import io.jangada.testing.Await;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;

/** A state machine may implement, and a caller may use, the standard or the older method names. */
@SuppressWarnings("deprecation")
class StateMachineNamesTest {
    private static final ServerId SELF = new ServerId(1);
    private static final long SECOND = TimeUnit.SECONDS.toNanos(1);

    private abstract static class TextMachine implements StateMachine<String> {
        String text = "";
        int applyCalls;

        @Override
        public String apply(long index, Bytes command) {
            applyCalls++;
            text += command.text();
            return text;
        }
    }

    private static final class WithStandardNames extends TextMachine {
        @Override
        public Image snapshot() {
            return Image.of(Bytes.utf8(text));
        }

        @Override
        public long snapshotBytes() {
            return text.length();
        }

        @Override
        public Loader restorer() {
            return Loader.whole(bytes -> text = bytes.text());
        }
    }

    private static final class WithOlderNames extends TextMachine {
        @Override
        public Image image() {
            return Image.of(Bytes.utf8(text));
        }

        @Override
        public long imageBytes() {
            return text.length();
        }

        @Override
        public Loader loader() {
            return Loader.whole(bytes -> text = bytes.text());
        }
    }

    private static TextMachine machine(boolean standardNames) {
        return standardNames ? new WithStandardNames() : new WithOlderNames();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void callsByEitherNameReachTheImplementation(boolean standardNames) {
        TextMachine machine = machine(standardNames);

        restore(machine.restorer(), "one");
        assertThat(text(machine.image())).isEqualTo("one");
        assertThat(machine.imageBytes()).isEqualTo(3);

        restore(machine.loader(), "three");
        assertThat(text(machine.snapshot())).isEqualTo("three");
        assertThat(machine.snapshotBytes()).isEqualTo(5);
    }

    @Test
    void machineWithNeitherNameHasNoSnapshots() {
        StateMachine<Long> machine = (index, _) -> index;

        assertThat(machine.snapshot()).isNull();
        assertThat(machine.image()).isNull();
        assertThat(machine.snapshotBytes()).isZero();
        assertThat(machine.imageBytes()).isZero();
        assertThatThrownBy(machine::restorer).isInstanceOf(UnsupportedOperationException.class);
        assertThatThrownBy(machine::loader).isInstanceOf(UnsupportedOperationException.class);
    }

    @ParameterizedTest
    @CsvSource({"true, true", "true, false", "false, true", "false, false"})
    void wrapperForwardsWhicheverNamesEachSideImplements(
            boolean standardWrapper, boolean standardInner) {
        TextMachine inner = machine(standardInner);
        TextMachine wrapper = wrap(inner, standardWrapper);

        restore(wrapper.restorer(), "one");
        assertThat(inner.text).isEqualTo("one");
        assertThat(text(wrapper.image())).isEqualTo("one");
        assertThat(wrapper.imageBytes()).isEqualTo(3);

        restore(wrapper.loader(), "three");
        assertThat(text(wrapper.snapshot())).isEqualTo("three");
        assertThat(wrapper.snapshotBytes()).isEqualTo(5);
    }

    private static TextMachine wrap(TextMachine inner, boolean standardNames) {
        if (standardNames) {
            return new TextMachine() {
                @Override
                public @Nullable Image snapshot() {
                    return inner.snapshot();
                }

                @Override
                public long snapshotBytes() {
                    return inner.snapshotBytes();
                }

                @Override
                public Loader restorer() {
                    return inner.restorer();
                }
            };
        }
        return new TextMachine() {
            @Override
            public @Nullable Image image() {
                return inner.image();
            }

            @Override
            public long imageBytes() {
                return inner.imageBytes();
            }

            @Override
            public Loader loader() {
                return inner.loader();
            }
        };
    }

    @Test
    void behindWritesAndReadsTheSameBytesAsWithHeader() {
        Bytes header = Bytes.utf8("header");
        Bytes body = Bytes.utf8("body");
        List<Bytes> restored = new ArrayList<>();

        copy(
                Image.behind(header, Image.of(body)),
                Loader.withHeader(restored::add, Loader.whole(restored::add)));
        copy(
                Image.withHeader(header, Image.of(body)),
                Loader.behind(restored::add, Loader.whole(restored::add)));

        assertThat(restored).containsExactly(header, body, header, body);
    }

    private static void copy(Image snapshot, Loader restorer) {
        for (Bytes chunk = snapshot.next(); chunk != null; chunk = snapshot.next()) {
            restorer.take(chunk);
        }
        restorer.end();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void nodeRestoresSnapshotAfterRestart(boolean standardNames, @TempDir Path directory)
            throws Exception {
        try (Node<String> node = open(directory, machine(standardNames))) {
            assertThat(node.propose(Bytes.utf8("a")).get(60, TimeUnit.SECONDS))
                    .isEqualTo(new Outcome.Applied<>(2, "a"));
            Await.until(() -> node.status().snapshotIndex() >= 2);
        }

        TextMachine restarted = machine(standardNames);
        try (Node<String> node = open(directory, restarted)) {
            assertThat(node.read().get(60, TimeUnit.SECONDS)).isInstanceOf(ReadOutcome.Ready.class);
        }
        assertThat(restarted.text).isEqualTo("a");
        assertThat(restarted.applyCalls).isZero();
    }

    /** Starts a single member that takes a snapshot after every second entry. */
    private static Node<String> open(Path directory, TextMachine machine) throws Exception {
        SnapshotPolicy policy =
                new SnapshotPolicy(1 << 20, 2, 3600 * SECOND, 0, 0, 1 << 26, SECOND);
        Config config =
                Config.of(SELF, Members.of(SELF), Settings.of(50, 500))
                        .withRequestTimeout(60 * SECOND)
                        .withSnapshots(policy);
        return Node.open(
                directory, config, machine, _ -> new LocalNetwork().transport(SELF), (_, _) -> {});
    }

    private static void restore(Loader restorer, String text) {
        restorer.take(Bytes.utf8(text));
        restorer.end();
    }

    private static String text(@Nullable Image snapshot) {
        return Objects.requireNonNull(Objects.requireNonNull(snapshot).next()).text();
    }
}
