package io.jangada.node.internal.membership;

import io.jangada.node.internal.apply.NodeState;
import io.jangada.node.internal.apply.RemovedMembers;
import io.jangada.raft.Members;
import io.jangada.raft.Refusal;
import io.jangada.raft.ServerId;

import org.jspecify.annotations.Nullable;

import java.util.Collections;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * Keeps removed members out: it publishes their ids for the transport's handshake, and refuses a
 * configuration that would add one again. Owned by the driver.
 *
 * <p>The applied state alone is not enough, because a member that restarts applies its log only
 * once there is a leader. The guard therefore adds the removals in the committed configurations
 * that the driver has seen.
 */
public final class RemovedMemberGuard {
    private final NodeState state;
    private final Consumer<Set<ServerId>> publish;

    /** The removals in the committed configurations since this member's start. */
    private RemovedMembers observed = RemovedMembers.NONE;

    private RemovedMembers publishedApplied = RemovedMembers.NONE;
    private RemovedMembers publishedObserved = RemovedMembers.NONE;

    public RemovedMemberGuard(NodeState state, Consumer<Set<ServerId>> publish) {
        this.state = state;
        this.publish = publish;
    }

    /** Called with committed configurations, in the order of the log. */
    void onCommitted(Members configuration) {
        observed = observed.after(configuration.all());
    }

    /** Called at each review of the driver. */
    void update() {
        RemovedMembers applied = state.removedMembers();
        if (!(applied.equals(publishedApplied) && observed.equals(publishedObserved))) {
            publishedApplied = applied;
            publishedObserved = observed;
            SortedSet<ServerId> ids = new TreeSet<>(applied.ids());
            ids.addAll(observed.ids());
            publish.accept(Collections.unmodifiableSet(ids));
        }
    }

    /**
     * Returns why the leader must refuse to change from {@code current} to {@code next}, or null.
     *
     * @param caughtUp whether the leader has applied all entries of earlier terms
     */
    public @Nullable Refusal check(Members current, Members next, boolean caughtUp) {
        SortedSet<ServerId> added = new TreeSet<>(next.all());
        added.removeAll(current.all());
        if (added.isEmpty()) {
            return null;
        }
        Set<ServerId> recent = observed.after(current.all()).ids();
        Set<ServerId> applied = state.removedMembers().ids();
        if (added.stream().anyMatch(id -> recent.contains(id) || applied.contains(id))) {
            return Refusal.BAD_CONFIGURATION;
        }
        return caughtUp ? null : Refusal.CHANGE_UNDER_WAY;
    }
}
