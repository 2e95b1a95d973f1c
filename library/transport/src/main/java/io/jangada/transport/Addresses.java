package io.jangada.transport;

import io.jangada.node.internal.boot.Readmissions;
import io.jangada.raft.Bytes;
import io.jangada.raft.Malformed;
import io.jangada.raft.Members;
import io.jangada.raft.ServerId;

import org.jspecify.annotations.Nullable;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The peer URLs of each member, which this transport stores in {@link Members#addresses}. Instances
 * are immutable.
 *
 * <p>The encoding lists the members in order of id. Each has its id (8 bytes, big-endian), the
 * number of URLs (1 byte), and for each URL its length (2 bytes) and its UTF-8 bytes.
 *
 * @param urls each member's URLs, in a form that {@link Address#of} accepts
 */
public record Addresses(SortedMap<ServerId, List<String>> urls) {
    /** The most URLs that one member may have. */
    public static final int URLS_MAX = 16;

    /** The maximum length of one URL, in bytes of UTF-8. */
    public static final int URL_BYTES_MAX = 1024;

    /** Every hello and configuration of a host's groups repeats the same few URLs. */
    private static final Map<String, Address> PARSED_URLS = new ConcurrentHashMap<>();

    private static final int PARSED_URLS_MAX = 128;

    /** No addresses. */
    public static final Addresses NONE = new Addresses(new TreeMap<>());

    public Addresses {
        TreeMap<ServerId, List<String>> copy = new TreeMap<>();
        urls.forEach((member, memberUrls) -> copy.put(member, List.copyOf(memberUrls)));
        urls = Collections.unmodifiableSortedMap(copy);
    }

    /**
     * Returns a copy in which the URLs of {@code member} are replaced. An empty list removes the
     * member.
     */
    public Addresses with(ServerId member, List<String> memberUrls) {
        TreeMap<ServerId, List<String>> next = new TreeMap<>(urls);
        if (memberUrls.isEmpty()) {
            next.remove(member);
        } else {
            next.put(member, memberUrls);
        }
        return new Addresses(next);
    }

    /**
     * Returns the encoding to store in {@link Members#addresses}. It replaces the re-admissions
     * there; see {@link Readmissions#carryOver}.
     */
    public Bytes encode() {
        int size = 0;
        for (List<String> memberUrls : urls.values()) {
            size += Long.BYTES + 1;
            for (String text : memberUrls) {
                size += Short.BYTES + Bytes.utf8(text).size();
            }
        }
        ByteBuffer buffer = ByteBuffer.allocate(size);
        urls.forEach((member, memberUrls) -> {
            buffer.putLong(member.value()).put((byte) memberUrls.size());
            for (String text : memberUrls) {
                Bytes url = Bytes.utf8(text);
                buffer.putShort((short) url.size());
                url.writeTo(buffer);
            }
        });
        return Bytes.owned(buffer.array());
    }

    /**
     * Returns {@code members} with these addresses, and with its re-admissions. To add a member by
     * id and URL, propose {@code Addresses.of(current).with(id,
     * urls).storeIn(current.withJoining(id))}.
     */
    public Members storeIn(Members members) {
        return Readmissions.carryOver(members, members.withAddresses(encode()));
    }

    /**
     * Decodes the addresses of a configuration, which may have none.
     *
     * @throws Malformed if they are not in this transport's format
     */
    public static Addresses of(Members members) throws Malformed {
        ByteBuffer buffer = Readmissions.addressesOf(members).buffer();
        TreeMap<ServerId, List<String>> urls = new TreeMap<>();
        try {
            while (buffer.hasRemaining()) {
                long id = buffer.getLong();
                if (id == 0) {
                    throw new Malformed("the peer URLs name a member with id 0");
                }
                List<String> memberUrls = new ArrayList<>();
                for (int left = buffer.get(); left > 0; left--) {
                    memberUrls.add(readUrl(buffer));
                }
                urls.put(new ServerId(id), memberUrls);
            }
        } catch (BufferUnderflowException ignored) {
            throw new Malformed("the encoded peer URLs are truncated");
        }
        return new Addresses(urls);
    }

    private static String readUrl(ByteBuffer buffer) throws Malformed {
        int size = buffer.getShort();
        if (size < 0 || size > URL_BYTES_MAX || size > buffer.remaining()) {
            throw new Malformed("a peer URL has an invalid length of " + size + " bytes");
        }
        Bytes text = Bytes.copyOf(buffer.slice(buffer.position(), size));
        buffer.position(buffer.position() + size);
        return text.text();
    }

    /** Returns each member's parsed addresses. Members without a valid URL are omitted. */
    public SortedMap<ServerId, List<Address>> sockets() {
        TreeMap<ServerId, List<Address>> sockets = new TreeMap<>();
        urls.forEach((member, memberUrls) -> sockets.put(member, parseUrls(memberUrls)));
        sockets.values().removeIf(List::isEmpty);
        return sockets;
    }

    /** Parses URLs, skipping invalid ones. */
    public static List<Address> parseUrls(List<String> memberUrls) {
        List<Address> addresses = new ArrayList<>(memberUrls.size());
        for (String url : memberUrls) {
            Address address = parseUrl(url);
            if (address != null) {
                addresses.add(address);
            }
        }
        return List.copyOf(addresses);
    }

    private static @Nullable Address parseUrl(String url) {
        if (PARSED_URLS.size() >= PARSED_URLS_MAX) {
            PARSED_URLS.clear();
        }
        return url.length() > URL_BYTES_MAX
                ? Address.of(url)
                : PARSED_URLS.computeIfAbsent(url, Address::of);
    }
}
