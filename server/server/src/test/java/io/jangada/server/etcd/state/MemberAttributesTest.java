package io.jangada.server.etcd.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.raft.Bytes;
import io.jangada.raft.ServerId;

import org.junit.jupiter.api.Test;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;

/** Publishing, snapshotting and evicting member attributes. */
final class MemberAttributesTest {
    private static final ServerId A = new ServerId(1);
    private static final ServerId B = new ServerId(2);

    private static PublishAttributes attributesOf(ServerId id, String name) {
        return new PublishAttributes(
                id, 3, name, List.of("http://" + name + ":1", "http://" + name));
    }

    @Test
    void latestPublicationWins() {
        MemberAttributes table = new MemberAttributes(Map.of(A, "a"));
        assertThat(table.get(B)).isNull();
        table.publish(attributesOf(B, "b"));
        table.publish(attributesOf(A, "new"));
        assertThat(table.get(A)).isEqualTo(attributesOf(A, "new"));
        assertThat(table.get(B)).isEqualTo(attributesOf(B, "b"));
        assertThat(table.priority(B)).isEqualTo(3);
        assertThat(table.priority(new ServerId(9))).isZero();
    }

    @Test
    void snapshotContainsAllAttributes() {
        MemberAttributes table = new MemberAttributes(Map.of(A, "a"));
        table.publish(attributesOf(B, "b"));
        MemberAttributes other = new MemberAttributes(Map.of());
        other.restore(table.encode());
        assertThat(other.get(A)).isEqualTo(new PublishAttributes(A, 0, "a", List.of()));
        assertThat(other.get(B)).isEqualTo(attributesOf(B, "b"));
    }

    /** The format of version 0.2.0: the byte 0xA1, the ID, and each URL after its length. */
    @Test
    void oldFormatWithoutNameKeepsKnownName() {
        byte[] url = "http://x:1".getBytes(java.nio.charset.StandardCharsets.UTF_8);
        ByteBuffer old = ByteBuffer.allocate(1 + 8 + 4 + url.length);
        old.put((byte) 0xA1).putLong(1).putInt(url.length).put(url);
        Bytes command = Bytes.owned(old.array());
        assertThat(PublishAttributes.matches(command)).isTrue();
        MemberAttributes table = new MemberAttributes(Map.of(A, "a"));
        table.publish(PublishAttributes.decode(command));
        assertThat(table.get(A)).isEqualTo(new PublishAttributes(A, 0, "a", List.of("http://x:1")));
    }

    @Test
    void evictsOldestPublication() {
        MemberAttributes table = new MemberAttributes(Map.of());
        for (int id = 1; id <= MemberAttributes.MEMBERS_MAX; id++) {
            table.publish(attributesOf(new ServerId(id), "m" + id));
        }
        table.publish(attributesOf(A, "again"));
        table.publish(attributesOf(new ServerId(-1), "one more"));
        assertThat(table.get(A)).isNotNull();
        assertThat(table.get(B)).isNull();
    }
}
