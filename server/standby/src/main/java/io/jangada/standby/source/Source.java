package io.jangada.standby.source;

import java.util.List;

/** A member's means to reach the cluster that it follows, whichever that is. Thread-safe. */
public interface Source {
    /** The endpoints of {@code --follow}, normalized; empty without that flag. */
    String configured();

    /**
     * Returns the one spelling of a list of endpoints that the other methods take.
     *
     * @throws StandbyException if this member cannot use them
     */
    String normalize(String endpoints);

    /**
     * Starts to connect to the endpoint whose turn it is, and does not block.
     *
     * @param members further endpoints, for when none of {@code endpoints} responds
     */
    SourceConnection connect(String endpoints, List<String> members);
}
