package io.jangada.node.internal.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.node.ClusterVersion;
import io.jangada.node.DurableStateMachine;
import io.jangada.node.SnapshotPolicy;
import io.jangada.node.StateMachine;
import io.jangada.node.TimedStateMachine;
import io.jangada.node.Timers;
import io.jangada.node.VersionSupport;
import io.jangada.node.support.VirtualCluster;
import io.jangada.node.support.VirtualCluster.VirtualMember;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;

/** The report of a member whose durable, timed state machine throws in one of its methods. */
class FailingCallbackTest {
    private static final long MS = VirtualCluster.MILLISECOND;
    private static final SnapshotPolicy EVERY_20 =
            new SnapshotPolicy(1 << 20, 20, 3_600_000 * MS, 0, 0, 64 << 20, 50 * MS);

    private final VirtualCluster cluster = VirtualCluster.durable(1, 3, EVERY_20);
    private String failing = "";

    /** Each command sets timer 7. Only member 3 fails. */
    @SuppressWarnings("unchecked") // The proxy has the methods of the machine.
    private StateMachine<Long> decorate(VirtualMember member, StateMachine<Long> machine) {
        Timers timers = Timers.create();
        InvocationHandler handler =
                (_, method, args) -> {
                    String name = method.getName();
                    if (member.id.value() == 3 && name.equals(failing)) {
                        throw new IllegalStateException("broken");
                    }
                    if (name.equals("apply") || name.equals("applyWithoutResult")) {
                        timers.schedule(7, timers.now());
                    }
                    return switch (name) {
                        case "timers" -> timers;
                        case "onTimer" -> null;
                        default -> method.invoke(machine, args);
                    };
                };
        Class<?>[] types = {TimedStateMachine.class, DurableStateMachine.class};
        return (StateMachine<Long>)
                Proxy.newProxyInstance(getClass().getClassLoader(), types, handler);
    }

    private void start() {
        cluster.decorator = this::decorate;
        for (VirtualMember each : cluster.all()) {
            cluster.versions.put(each.id, VersionSupport.of("", ClusterVersion.LATEST));
            cluster.restart(each);
        }
        cluster.await(cluster.leader().add(1));
        cluster.run(100 * MS);
    }

    private void assertFails(VirtualMember member, String report) {
        cluster.until(member.member::isStopped);
        assertThat(member.fatal.toString())
                .containsPattern(report + ": java.lang.IllegalStateException: broken");
    }

    private void write(int commands) {
        for (int i = 0; i < commands; i++) {
            cluster.await(cluster.get(1).add(1));
        }
    }

    @ParameterizedTest
    @CsvSource({
        "applyWithoutResult, applying index \\d+ failed in apply",
        "onTimer, applying index \\d+ failed in onTimer for timer 7 at 20\\S+Z",
        "saveResult, applying index \\d+ failed in saveResult",
        "isBatchFull, applying index \\d+ failed in isBatchFull",
        "commit, up to index \\d+ failed in commit",
        "applied, up to index \\d+ failed in applied",
        "linger, up to index \\d+ failed in linger",
        "discardResults, up to index \\d+ failed in discardResults",
        "flush, snapshot at index \\d+ failed in flush",
        "durableIndex, index \\d+ failed in durableIndex",
        "maintain, after index \\d+ failed in maintain",
        "damage, after index \\d+ failed in damage",
        "patcher, after index \\d+ failed in patcher"
    })
    void runningMemberNamesTheMethod(String method, String report) {
        start();
        failing = method;
        VirtualMember member = cluster.get(3);
        for (int i = 0; i < 300 && !member.member.isStopped(); i++) {
            var _ = cluster.get(1).add(1);
            cluster.run(20 * MS);
        }
        assertFails(member, report);
    }

    @ParameterizedTest
    @CsvSource({
        "savedResult, applying index \\d+ failed in savedResult",
        "clusterVersionRaised, index \\d+ failed in clusterVersionRaised",
        "restorer, loading the snapshot at index \\d+ failed in restorer"
    })
    void restartedMemberNamesTheMethod(String method, String report) {
        start();
        if (method.equals("restorer")) {
            write(200);
            cluster.get(3).storage.wipe();
        }
        failing = method;
        assertFails(cluster.restart(cluster.get(3)), report);
    }
}
