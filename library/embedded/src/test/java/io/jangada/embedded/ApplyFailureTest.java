package io.jangada.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.jangada.node.ClusterVersion;
import io.jangada.node.TimedStateMachine;
import io.jangada.node.Timers;
import io.jangada.node.session.RequestId;
import io.jangada.raft.Bytes;
import io.jangada.testing.Await;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Follows "An exception in apply" in docs/operate/embedded-operations.md. */
@Tag("long")
final class ApplyFailureTest extends ClusterTestBase {
    private static final Bytes BAD_COMMAND = Bytes.utf8("five");

    private record Failure(long index, Throwable cause) {}

    /** The fix: a malformed command gets the result -1 and changes nothing. */
    private static final class FixedCounter extends Counter {
        @Override
        public Long apply(long index, Bytes command) {
            return command.text().matches("\\d+") ? super.apply(index, command) : Long.valueOf(-1);
        }
    }

    private static CompletableFuture<Failure> firstFailureOf(RaftNode<?>... members) {
        CompletableFuture<Failure> failure = new CompletableFuture<>();
        for (RaftNode<?> member : members) {
            member.addListener(
                    new RaftListener() {
                        @Override
                        public void onApplyFailed(long index, Throwable cause) {
                            failure.complete(new Failure(index, cause));
                        }
                    });
        }
        return failure.orTimeout(TestCluster.PATIENCE.toSeconds(), TimeUnit.SECONDS);
    }

    @Test
    void clusterComesBackWithAFixThatTurnsTheExceptionIntoAResult() throws IOException {
        cluster.startFounders(2);
        cluster.add(1, 5);
        RaftNode<Long> one = cluster.node(1);
        Await.until(
                "the latest version",
                () -> cluster.node(1).status().clusterVersion() == ClusterVersion.LATEST);
        RaftSession<Long> session = one.openSession().join();
        var unknown = session.propose(BAD_COMMAND);

        Failure failure = firstFailureOf(one, cluster.node(2)).join();
        assertThat(failure.cause()).isInstanceOf(NumberFormatException.class);
        cluster.stop(1);
        cluster.stop(2);
        assertThat(unknown.join()).isInstanceOf(RaftOutcome.Unknown.class);
        assertThat(OfflineTools.readCommand(cluster.directory(1), failure.index()))
                .isEqualTo(BAD_COMMAND);
        assertThatIOException()
                .isThrownBy(
                        () -> OfflineTools.readCommand(cluster.directory(1), session.id().index()))
                .withMessageContaining("opens or closes a session");

        for (long id = 1; id <= 2; id++) {
            cluster.start(cluster.withFounders(cluster.builder(id, new FixedCounter()), 2));
        }
        assertThat(cluster.add(2, 1)).isEqualTo(6);
        RequestId retry = new RequestId(session.id(), 1, 1);
        Await.until(
                "the retry gets the new result",
                () ->
                        cluster.node(2).propose(retry, BAD_COMMAND).join()
                                        instanceof RaftOutcome.Applied<Long> applied
                                && applied.index() == failure.index()
                                && applied.result() == -1);
    }

    private static final class Alarm extends Counter implements TimedStateMachine<Long> {
        private final Timers timers = Timers.create();
        private final boolean isFixed;
        private long rung;

        Alarm(boolean isFixed) {
            this.isFixed = isFixed;
        }

        @Override
        public Timers timers() {
            return timers;
        }

        @Override
        public Long apply(long index, Bytes command) {
            timers.schedule(41, timers.now().plusMillis(100));
            return index;
        }

        @Override
        public void onTimer(long index, long id) {
            if (!isFixed) {
                throw new AssertionError("no such alarm");
            }
            rung = id;
        }
    }

    @Test
    void reportNamesTheTimerOnWhichOnTimerThrows() throws IOException {
        RaftNode<Long> node =
                cluster.start(cluster.withFounders(cluster.builder(1, new Alarm(false)), 1));
        CompletableFuture<String> report = new CompletableFuture<>();
        node.addListener(
                new RaftListener() {
                    @Override
                    public void onFailed(String reason, @Nullable Throwable cause) {
                        report.complete(reason);
                    }
                });
        var _ = node.propose(BAD_COMMAND);
        long index = firstFailureOf(node).join().index();
        assertThat(report.join())
                .contains("applying index " + index + " failed in onTimer for timer 41");
        cluster.stop(1);

        Alarm fixed = new Alarm(true);
        RaftNode<Long> again = cluster.start(cluster.withFounders(cluster.builder(1, fixed), 1));
        Await.until(() -> again.read(() -> fixed.rung).join() == 41);
        cluster.stop(1);
        assertThatIOException()
                .isThrownBy(() -> OfflineTools.readCommand(cluster.directory(1), index))
                .withMessageContaining("calls onTimer");
    }

    @Test
    void memberThatThrewAloneCatchesUpOnceItAppliesTheCommandLikeTheOthers() throws IOException {
        Counter incomplete =
                new Counter() {
                    @Override
                    public Long apply(long index, Bytes command) {
                        if (command.equals(Counter.add(13))) {
                            throw new NoClassDefFoundError("Thirteen");
                        }
                        return super.apply(index, command);
                    }
                };
        cluster.start(cluster.founder(1, 3));
        cluster.start(cluster.founder(2, 3));
        cluster.add(1, 5);
        cluster.add(1, 13);
        cluster.start(cluster.withFounders(cluster.builder(3, incomplete), 3));

        Failure failure = firstFailureOf(cluster.node(3)).join();
        assertThat(failure.cause()).hasMessage("Thirteen");
        assertThat(cluster.add(1, 1)).isEqualTo(19);
        assertThat(cluster.node(1).status().appliedIndex()).isGreaterThanOrEqualTo(failure.index());
        cluster.stop(3);
        cluster.start(cluster.founder(3, 3));
        assertThat(cluster.add(3, 1)).isEqualTo(20);
        cluster.stop(1);
        assertThat(OfflineTools.readCommand(cluster.directory(1), failure.index()))
                .isEqualTo(Counter.add(13));
    }
}
