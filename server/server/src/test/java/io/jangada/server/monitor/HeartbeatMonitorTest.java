package io.jangada.server.monitor;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.node.LocalNetwork;
import io.jangada.raft.ServerId;

import org.junit.jupiter.api.Test;

import java.lang.reflect.Method;

/** Metric {@code etcd_server_heartbeat_send_failures_total}: heartbeats that a leader sent late. */
final class HeartbeatMonitorTest {
    private static final ServerId A = new ServerId(1);
    private static final ServerId B = new ServerId(2);

    private final HeartbeatMonitor transport =
            new HeartbeatMonitor(new LocalNetwork().transport(A), 100);

    @Test
    void heartbeatIsLateAfterMoreThanTwoIntervals() {
        transport.recordHeartbeat(A, 1, 0);
        transport.recordHeartbeat(B, 1, 150);
        transport.recordHeartbeat(A, 1, 200);
        assertThat(transport.lateHeartbeats()).isZero();
        transport.recordHeartbeat(A, 1, 401);
        assertThat(transport.lateHeartbeats()).isEqualTo(1);
    }

    @Test
    void firstHeartbeatOfANewTermIsNotLate() {
        transport.recordHeartbeat(A, 1, 0);
        transport.recordHeartbeat(A, 3, 10_000);
        assertThat(transport.lateHeartbeats()).isZero();
    }

    /** A default method that is not forwarded would silently disable a feature of the transport. */
    @Test
    void overridesEveryMethodOfTheTransport() {
        assertThat(HeartbeatMonitor.class.getMethods()).noneMatch(Method::isDefault);
    }
}
