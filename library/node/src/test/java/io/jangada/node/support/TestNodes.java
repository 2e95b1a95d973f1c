package io.jangada.node.support;

import io.jangada.node.Config;
import io.jangada.node.StateMachine;
import io.jangada.node.Stop;
import io.jangada.node.Transport;
import io.jangada.node.VersionSupport;
import io.jangada.node.internal.boot.BootGuard;
import io.jangada.node.internal.member.NodeRuntime;
import io.jangada.node.internal.storage.RecoveryResult;
import io.jangada.node.internal.thread.AgentScheduler;
import io.jangada.raft.ServerId;

import java.io.IOException;
import java.util.function.Function;

/** Starts members on storage that a test has opened itself. */
public final class TestNodes {
    private TestNodes() {}

    public static <R> NodeRuntime<R> start(
            Config config,
            RecoveryResult.Recovered storage,
            StateMachine<R> machine,
            Transport transport,
            AgentScheduler scheduler,
            Stop stop)
            throws IOException {
        return start(config, storage, machine, transport, scheduler, stop, _ -> "");
    }

    public static <R> NodeRuntime<R> start(
            Config config,
            RecoveryResult.Recovered storage,
            StateMachine<R> machine,
            Transport transport,
            AgentScheduler scheduler,
            Stop stop,
            Function<ServerId, String> names)
            throws IOException {
        return new NodeRuntime<>(
                config,
                storage,
                BootGuard.open(storage, scheduler.newRandomSource(), scheduler),
                machine,
                transport,
                scheduler,
                stop,
                names,
                VersionSupport.DEFAULT);
    }
}
