package io.jangada.node.internal.wire;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.node.storage.Payload;
import io.jangada.raft.Bytes;
import io.jangada.raft.ServerId;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ProposalReaderTest {
    private static final Bytes COMMAND = Bytes.utf8("x=1");

    private final ProposalReader reader = new ProposalReader();

    @ParameterizedTest
    @CsvSource({"1, 2, 0, false", "-1, -2, 3, false", "1, 2, 4611686018427387903, true"})
    void readsTheIdOfAWholeProposal(long member, long boot, long sequence, boolean inSession) {
        ProposalId id = new ProposalId(new ServerId(member), boot, sequence, inSession);

        assertThat(reader.tryRead(EntryCodec.encode(id, COMMAND))).isTrue();

        ServerId proposer = new ServerId(reader.member());
        assertThat(new ProposalId(proposer, reader.boot(), reader.sequence(), reader.inSession()))
                .isEqualTo(id);
    }

    @Test
    void leavesAllOtherEntriesToTheCodec() {
        ProposalId id = new ProposalId(new ServerId(1), 2, 3);
        Bytes whole = EntryCodec.encode(id, COMMAND).bytes();

        assertThat(reader.tryRead(EntryCodec.encode(new Fragment(id, 9, 0, COMMAND)))).isFalse();
        assertThat(reader.tryRead(EntryCodec.encode(new NodeCommand.AdvanceTime(4, 1)))).isFalse();
        assertThat(reader.tryRead(new Payload(Payload.Kind.CONFIGURATION, whole))).isFalse();
    }
}
