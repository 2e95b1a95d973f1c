package io.jangada.embedded.internal.group;

import io.jangada.embedded.GroupReplica;
import io.jangada.embedded.RaftHost;
import io.jangada.embedded.RaftNodeBuilder;
import io.jangada.embedded.ReplicaFactory;
import io.jangada.embedded.internal.ClientPortSettings;
import io.jangada.embedded.internal.host.LifecycleEnvironment;
import io.jangada.embedded.internal.member.MemberBootstrap;
import io.jangada.embedded.internal.member.MemberSettings;
import io.jangada.embedded.internal.member.RunningMember;
import io.jangada.node.Config;
import io.jangada.node.StateMachine;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.function.UnaryOperator;

/** What a {@link RaftHost} may do with a {@link RaftNodeBuilder} besides its public methods. */
public interface ReplicaBuilder<R> {

    /**
     * Reserves the builder for one replica, whose settings {@code fit} adapts to the host.
     *
     * @throws IllegalStateException if the builder is in use
     */
    void claim(UnaryOperator<Config> fit);

    /** Throws if the application's factory has set something that the host decides. */
    void requireOnlyGroupSettings();

    /** Sets the host's client port, which the replica only names to its peers. */
    void setClientPort(@Nullable ClientPortSettings port);

    /** The builder itself, for the settings that an application may make too. */
    RaftNodeBuilder<R> facade();

    /** Calls the application's {@link ReplicaFactory}. */
    interface Factory<R> {
        ReplicaBuilder<R> create(GroupReplica replica) throws IOException;
    }

    StateMachine<R> machine();

    MemberSettings settings() throws IOException;

    RunningMember<R> start(
            MemberSettings settings,
            LifecycleEnvironment environment,
            MemberBootstrap.Factory bootstraps)
            throws IOException;
}
