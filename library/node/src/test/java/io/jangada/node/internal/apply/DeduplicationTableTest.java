package io.jangada.node.internal.apply;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.node.internal.wire.EntryCodec;
import io.jangada.node.internal.wire.EntryContent;
import io.jangada.node.internal.wire.ProposalId;
import io.jangada.node.storage.Payload;
import io.jangada.raft.Bytes;
import io.jangada.raft.Members;
import io.jangada.raft.ServerId;

import org.junit.jupiter.api.Test;

import java.nio.ByteBuffer;
import java.util.Random;

class DeduplicationTableTest {
    private static final ServerId A = new ServerId(1);
    private static final ServerId B = new ServerId(2);

    private final DeduplicationTable table = new DeduplicationTable();

    private static boolean admit(DeduplicationTable table, ProposalId id) {
        return table.admit(id.member().value(), id.boot(), id.sequence());
    }

    @Test
    void dropsDuplicate() {
        assertThat(admit(table, new ProposalId(A, 7, 1))).isTrue();
        assertThat(admit(table, new ProposalId(A, 7, 1))).isFalse();
    }

    @Test
    void dropsOvertakenCommand() {
        assertThat(admit(table, new ProposalId(A, 7, 2))).isTrue();
        assertThat(admit(table, new ProposalId(A, 7, 1))).isFalse();
        assertThat(admit(table, new ProposalId(A, 7, 3))).isTrue();
    }

    @Test
    void forgetsATrimmedBootAlthoughItWasTheLastOneUsed() {
        for (int i = 0; i < DeduplicationTable.REMOVED_MEMBER_BOOTS_MAX; i++) {
            admit(table, new ProposalId(new ServerId(100 + i), 7, 1));
        }
        assertThat(admit(table, new ProposalId(A, 7, 1))).isTrue();

        table.onConfiguration(Members.of(B));

        assertThat(admit(table, new ProposalId(A, 7, 1))).isTrue();
    }

    @Test
    void tracksMembersAndBootsSeparately() {
        assertThat(admit(table, new ProposalId(A, 7, 5))).isTrue();
        assertThat(admit(table, new ProposalId(B, 7, 5))).isTrue();
        assertThat(admit(table, new ProposalId(A, 8, 1))).isTrue();
        assertThat(admit(table, new ProposalId(A, 7, 5))).isFalse();
    }

    @Test
    void evictsOldestBootAtLimit() {
        for (int boot = 0; boot <= DeduplicationTable.BOOTS_MAX; boot++) {
            admit(table, new ProposalId(A, 1000 - boot, 1));
        }
        admit(table, new ProposalId(B, 1, 1));

        assertThat(table.size()).isEqualTo(DeduplicationTable.BOOTS_MAX + 1);
        assertThat(admit(table, new ProposalId(A, 999, 1))).isFalse();
    }

    @Test
    void remembersRemovedMember() {
        assertThat(admit(table, new ProposalId(B, 7, 5))).isTrue();
        table.onConfiguration(Members.of(A));
        assertThat(admit(table, new ProposalId(B, 7, 5))).isFalse();
        assertThat(admit(table, new ProposalId(B, 7, 6))).isTrue();
    }

    @Test
    void limitsBootsOfRemovedMembers() {
        for (int id = 1; id <= DeduplicationTable.REMOVED_MEMBER_BOOTS_MAX + 10; id++) {
            admit(table, new ProposalId(new ServerId(id), 7, 1));
        }
        table.onConfiguration(Members.of(A));
        assertThat(table.size()).isEqualTo(DeduplicationTable.REMOVED_MEMBER_BOOTS_MAX + 1);
        assertThat(admit(table, new ProposalId(A, 7, 1))).isFalse();
    }

    @Test
    void decodedTableBehavesLikeOriginal() {
        for (int seed = 0; seed < 50; seed++) {
            Random random = new Random(seed);
            DeduplicationTable original = new DeduplicationTable();
            for (int i = random.nextInt(400); i > 0; i--) {
                admit(original, randomId(random));
            }
            DeduplicationTable copy = DeduplicationTable.decode(original.encode());
            assertThat(copy.encode()).isEqualTo(original.encode());
            for (int i = 0; i < 400; i++) {
                ProposalId id = randomId(random);
                assertThat(admit(copy, id)).as("seed %d", seed).isEqualTo(admit(original, id));
            }
            assertThat(copy.encode()).as("seed %d", seed).isEqualTo(original.encode());
        }
    }

    /** Draws from more boots than are kept, so that their order decides which are evicted. */
    private static ProposalId randomId(Random random) {
        return new ProposalId(
                random.nextBoolean() ? A : B, random.nextLong(100) - 50, random.nextInt(5));
    }

    @Test
    void evictsOldestBootAfterDecoding() {
        for (int boot = 0; boot < DeduplicationTable.BOOTS_MAX; boot++) {
            admit(table, new ProposalId(A, 1000 - boot, 1));
        }
        DeduplicationTable copy = DeduplicationTable.decode(table.encode());
        admit(copy, new ProposalId(A, 2000, 1));

        assertThat(copy.size()).isEqualTo(DeduplicationTable.BOOTS_MAX);
        assertThat(admit(copy, new ProposalId(A, 937, 1))).isFalse();
        assertThat(admit(copy, new ProposalId(A, 1000, 1))).isTrue();
    }

    @Test
    void encodesByMemberThenAge() {
        admit(table, new ProposalId(B, 1, 3));
        admit(table, new ProposalId(A, 8, 2));
        admit(table, new ProposalId(A, 7, 1));

        assertThat(table.encode()).isEqualTo(longs(1, 8, 2, 1, 7, 1, 2, 1, 3));
    }

    @Test
    void rejectsMalformedBytes() {
        assertThat(DeduplicationTable.decode(Bytes.EMPTY).size()).isZero();
        assertRefused(longs(1, 8), "the last row is truncated");
        assertRefused(longs(2, 8, 1, 1, 8, 1), "the members are out of order");
        assertRefused(longs(1, 8, -1), "negative");
        assertRefused(longs(1, 8, 1, 1, 8, 2), "twice");
        long[] many = new long[3 * (DeduplicationTable.BOOTS_MAX + 1)];
        for (int i = 0; i < many.length; i += 3) {
            many[i] = 1;
            many[i + 1] = i;
        }
        assertRefused(longs(many), "too many boots");
    }

    private static void assertRefused(Bytes bytes, String why) {
        assertThatThrownBy(() -> DeduplicationTable.decode(bytes))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining(why);
    }

    private static Bytes longs(long... numbers) {
        ByteBuffer buffer = ByteBuffer.allocate(numbers.length * Long.BYTES);
        for (long number : numbers) {
            buffer.putLong(number);
        }
        return Bytes.owned(buffer.array());
    }

    @Test
    void payloadRoundTripsIdAndCommand() {
        ProposalId id = new ProposalId(A, -7, (1L << 62) - 1);
        Payload payload = EntryCodec.encode(id, Bytes.utf8("x=1"));

        assertThat(EntryCodec.decode(payload))
                .isEqualTo(new EntryContent.Command(id, Bytes.utf8("x=1")));
        assertThat(payload.size()).isEqualTo(ProposalId.BYTES + 3);
    }
}
