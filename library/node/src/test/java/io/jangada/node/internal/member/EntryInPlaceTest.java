package io.jangada.node.internal.member;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.node.internal.queue.PendingProposal;
import io.jangada.node.internal.wire.EntryCodec;
import io.jangada.node.internal.wire.PeerMessage;
import io.jangada.node.storage.Payload;
import io.jangada.node.support.VirtualCluster;
import io.jangada.raft.Bytes;
import io.jangada.raft.Message;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;

final class EntryInPlaceTest {
    @Test
    void firstSendUsesTheProposersArrayAndARenumberedResendLeavesItAlone() {
        VirtualCluster cluster = new VirtualCluster(1, 3);
        VirtualCluster.VirtualMember follower = cluster.follower();
        cluster.await(follower.add(1));
        List<Payload> forwarded = new ArrayList<>();
        cluster.intercept =
                message -> {
                    if (message instanceof PeerMessage.Core(Message.Forward _, var payloads)) {
                        forwarded.addAll(payloads);
                    }
                    return false;
                };
        Bytes command = Bytes.utf8("10");
        byte[] entry = EntryCodec.entryOf(command);
        PendingProposal<Long> pending =
                new PendingProposal<>(command, command.size(), false, null, _ -> true);
        pending.entry = entry;

        cluster.lostForwards = 1;
        follower.member.submit(List.of(pending));
        cluster.until(() -> !forwarded.isEmpty());
        Bytes firstSent = Bytes.copyOf(entry);
        assertThat(forwarded.getFirst().bytes()).isEqualTo(firstSent);

        cluster.await(follower.add(100));
        cluster.until(() -> follower.counter.sum == 111);
        assertThat(forwarded.getLast().bytes()).isNotEqualTo(firstSent);
        assertThat(forwarded.getFirst().bytes()).isEqualTo(firstSent);
    }
}
