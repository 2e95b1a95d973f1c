package io.jangada.standby.state;

/**
 * What keeps a cluster from taking writes, because another one takes over.
 *
 * @param id the {@link Attempt#fenceId}, or that of a rejoin; 0 if the cluster is not fenced
 * @param successor the endpoints of the other cluster, for messages
 */
public record Fence(long id, String successor) implements StandbyState.Part {
    public static final Fence NONE = new Fence(0, "");

    public boolean isRaised() {
        return id != 0;
    }
}
