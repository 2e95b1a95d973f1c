package io.jangada.kubernetes;

import io.jangada.node.ChangeOutcome;
import io.jangada.node.FollowerStatus;
import io.jangada.node.TransferOutcome;
import io.jangada.raft.Members;
import io.jangada.raft.ServerId;
import io.jangada.raft.Status;
import io.jangada.transport.Addresses;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * The running member of this pod. The methods without a comment are those of {@link
 * io.jangada.node.Node}.
 */
public interface PodMember {
    Status status();

    Members members();

    List<FollowerStatus> followers();

    boolean isRemoved(ServerId id);

    CompletableFuture<ChangeOutcome> changeMembers(Members expected, Members next);

    CompletableFuture<TransferOutcome> transferLeadership(ServerId to);

    /** Returns the peer URLs of the members in {@code configuration}. */
    Addresses addresses(Members configuration);

    /** Reads the member's data directory, which blocks. */
    PodVolume.Data readVolume() throws IOException;

    /** Whether the directory holds files that a repair has discarded. It blocks. */
    boolean wasRepaired() throws IOException;

    /** Ends the member's process at once. */
    void halt(String reason);
}
