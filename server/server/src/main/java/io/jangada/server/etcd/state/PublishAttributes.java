package io.jangada.server.etcd.state;

import io.jangada.raft.Bytes;
import io.jangada.raft.ServerId;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * The log command with which a member publishes its name, leader priority, client URLs and quota.
 * Its first byte tells it from the store's commands.
 *
 * <p>Format: {@code 0xA6}, the member ID (8 bytes, big-endian), the priority (4 bytes), the quota
 * (8 bytes), then the name and each URL in UTF-8, each after its length (4 bytes). With the tag
 * {@code 0xA2} there is no quota, and with {@code 0xA1}, which old logs hold, neither priority nor
 * name.
 *
 * @param priority members with the highest priority are preferred as leader
 * @param name empty if the command carries no name
 * @param quotaBytes 0 if the command carries no quota
 */
public record PublishAttributes(
        ServerId member, int priority, String name, List<String> clientUrls, long quotaBytes) {
    /** No store command starts with any of these bytes. */
    private static final byte TAG_WITHOUT_NAME = (byte) 0xA1;

    private static final byte TAG = (byte) 0xA2;
    private static final byte TAG_WITH_QUOTA = (byte) 0xA6;

    public PublishAttributes {
        clientUrls = List.copyOf(clientUrls);
    }

    PublishAttributes(ServerId member, int priority, String name, List<String> clientUrls) {
        this(member, priority, name, clientUrls, 0);
    }

    static boolean matches(Bytes command) {
        return !command.isEmpty()
                && (command.at(0) == TAG_WITHOUT_NAME
                        || command.at(0) == TAG
                        || command.at(0) == TAG_WITH_QUOTA);
    }

    public Bytes encode() {
        List<Bytes> texts = new ArrayList<>();
        texts.add(Bytes.utf8(name));
        clientUrls.forEach(url -> texts.add(Bytes.utf8(url)));
        int size = texts.stream().mapToInt(text -> Integer.BYTES + text.size()).sum();
        boolean hasQuota = quotaBytes > 0;
        ByteBuffer buffer =
                ByteBuffer.allocate(
                        1 + Long.BYTES + Integer.BYTES + (hasQuota ? Long.BYTES : 0) + size);
        buffer.put(hasQuota ? TAG_WITH_QUOTA : TAG).putLong(member.value()).putInt(priority);
        if (hasQuota) {
            buffer.putLong(quotaBytes);
        }
        for (Bytes text : texts) {
            buffer.putInt(text.size());
            text.writeTo(buffer);
        }
        return Bytes.owned(buffer.array());
    }

    /** Decodes the output of {@link #encode}. Any other input throws, which stops the member. */
    static PublishAttributes decode(Bytes command) {
        ByteBuffer buffer = command.buffer();
        byte tag = buffer.get();
        boolean named = tag != TAG_WITHOUT_NAME;
        ServerId member = new ServerId(buffer.getLong());
        int priority = named ? buffer.getInt() : 0;
        long quotaBytes = tag == TAG_WITH_QUOTA ? buffer.getLong() : 0;
        String name = named ? readString(buffer) : "";
        List<String> urls = new ArrayList<>();
        while (buffer.hasRemaining()) {
            urls.add(readString(buffer));
        }
        return new PublishAttributes(member, priority, name, urls, quotaBytes);
    }

    private static String readString(ByteBuffer buffer) {
        int size = buffer.getInt();
        String text = Bytes.copyOf(buffer.slice(buffer.position(), size)).text();
        buffer.position(buffer.position() + size);
        return text;
    }
}
