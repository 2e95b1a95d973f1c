package io.jangada.standby.follow;

import io.jangada.kv.Result;
import io.jangada.node.Outcome;
import io.jangada.raft.Bytes;

import java.util.concurrent.CompletableFuture;

/** The member, as far as following needs it. No method blocks. */
public interface StandbyHost {
    /** The current term if this member leads and trusts its store, and otherwise 0. */
    long leaderTerm();

    int clusterVersion();

    long quotaBytes();

    long clusterId();

    /** The client URLs that this cluster's members advertise, separated by commas. */
    String clientUrls();

    CompletableFuture<Outcome<Result>> propose(Bytes command);
}
