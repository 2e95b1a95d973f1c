package io.jangada.server.config;

import io.jangada.server.etcd.state.EtcdIds;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.StringJoiner;
import java.util.TreeMap;

/**
 * The initial members of a cluster, and the IDs derived from them. As in etcd, every member derives
 * the same IDs from the same flags, so no coordination is needed.
 *
 * @param peerUrls the peer URLs of each member, by name
 */
public record InitialCluster(SortedMap<String, List<MemberUrl>> peerUrls, String token) {
    public InitialCluster {
        peerUrls = Collections.unmodifiableSortedMap(new TreeMap<>(peerUrls));
    }

    /** Parses {@code a=http://host:port,b=http://host:port}. A name is repeated for more URLs. */
    public static InitialCluster parse(String flag, String text, String token)
            throws StartupException {
        SortedMap<String, String> texts = new TreeMap<>();
        for (String part : text.split(",", -1)) {
            if (part.isBlank()) {
                continue; // A loop in a template leaves a trailing comma.
            }
            // The name is empty for a member that was added and has not started yet.
            int equals = part.indexOf('=');
            if (equals < 0) {
                throw new StartupException(
                        "--" + flag + ": \"" + part.strip() + "\" is not of the form name=URL");
            }
            String name = part.substring(0, equals).strip();
            texts.merge(name, part.substring(equals + 1), (a, b) -> a + "," + b);
        }
        if (texts.isEmpty()) {
            throw new StartupException("--" + flag + ": \"" + text + "\" names no member");
        }
        SortedMap<String, List<MemberUrl>> members = new TreeMap<>();
        Set<String> seen = new HashSet<>();
        for (Map.Entry<String, String> member : texts.entrySet()) {
            List<MemberUrl> urls = MemberUrl.parseList(flag, member.getValue());
            for (MemberUrl url : urls) {
                if (!seen.add(url.text())) {
                    throw new StartupException("--" + flag + ": " + url + " is listed twice");
                }
            }
            members.put(member.getKey(), urls);
        }
        return new InitialCluster(members, token);
    }

    /**
     * Returns the URLs listed for {@code name} if they resolve to the same addresses as {@code
     * urls}, and otherwise {@code urls}. One list may use host names where the other uses IP
     * addresses.
     */
    public List<MemberUrl> canonicalUrls(String name, List<MemberUrl> urls) {
        List<MemberUrl> listed = peerUrls.getOrDefault(name, urls);
        boolean same =
                listed.equals(urls)
                        || MemberUrl.resolveAll(listed).equals(MemberUrl.resolveAll(urls));
        return same ? listed : urls;
    }

    /** Throws unless the member {@code name} is listed with exactly these peer URLs. */
    public void requireMember(String name, List<MemberUrl> urls) throws StartupException {
        List<MemberUrl> listed = peerUrls.get(name);
        if (listed == null) {
            throw new StartupException(
                    "--initial-cluster " + this + " does not contain this member's name, " + name);
        }
        if (!listed.equals(urls)) {
            throw new StartupException(
                    "--initial-cluster has %s for %s, but --initial-advertise-peer-urls is %s"
                            .formatted(MemberUrl.join(listed), name, MemberUrl.join(urls)));
        }
    }

    /**
     * Returns the same members with the IDs of a cluster that is restored from the backup with
     * {@code digest}. Returns this cluster if the digest is empty.
     */
    public InitialCluster withRestoreDigest(String digest) {
        return digest.isEmpty() ? this : new InitialCluster(peerUrls, token + "+" + digest);
    }

    /** The first 8 bytes of the SHA-1 of the member's sorted peer URLs and the token. */
    public long memberId(String name) {
        List<MemberUrl> urls = peerUrls.get(name);
        if (urls == null) {
            throw new IllegalArgumentException("the initial cluster has no member named " + name);
        }
        String seed = String.join("", MemberUrl.texts(urls)) + token;
        return EtcdIds.of(seed.getBytes(StandardCharsets.UTF_8));
    }

    /** The first 8 bytes of the SHA-1 of all member ids, sorted as unsigned numbers. */
    public long clusterId() {
        List<Long> ids =
                peerUrls.keySet().stream()
                        .map(this::memberId)
                        .sorted(Long::compareUnsigned)
                        .toList();
        ByteBuffer seed = ByteBuffer.allocate(8 * ids.size());
        ids.forEach(seed::putLong);
        return EtcdIds.of(seed.array());
    }

    /** Returns the cluster in the syntax of {@code --initial-cluster}. */
    @Override
    public String toString() {
        StringJoiner text = new StringJoiner(",");
        peerUrls.forEach((name, urls) -> urls.forEach(url -> text.add(name + "=" + url)));
        return text.toString();
    }
}
