package io.jangada.embedded.internal;

import io.jangada.node.Chance;
import io.jangada.node.storage.Identity;
import io.jangada.raft.Members;
import io.jangada.raft.ServerId;
import io.jangada.transport.Addresses;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.zip.CRC32C;

/**
 * How a member entered its cluster. It is written before anything else in a data directory, so
 * later starts depend neither on the builder's member list nor on a running seed.
 * embedded/DESIGN.md has the format.
 *
 * @param name the cluster's name
 * @param initialCluster the name, a space and the founding members, which peers compare in their
 *     handshake
 * @param joined whether the member joined a running cluster; otherwise it is a founding member
 * @param addresses the founding members, or the members that the seed reported
 */
public record ClusterRecord(
        String name,
        long clusterId,
        String initialCluster,
        ServerId self,
        boolean joined,
        Addresses addresses) {
    private static final String HEADER = "jangada embedded 1";
    private static final int FIXED_LINES = 6;

    /** A longer member list is replaced by its digest, to fit the handshake. */
    private static final int FOUNDERS_CHARS_MAX = 1024;

    /** For a founding member of a new cluster, whose id follows from its name. */
    public static ClusterRecord founding(String name, ServerId self, Addresses founders) {
        return founding(name, digest(name), self, founders);
    }

    /** For a founding member of a cluster that must not be mistaken for an earlier namesake. */
    public static ClusterRecord founding(
            String name, long clusterId, ServerId self, Addresses founders) {
        String list =
                founders.urls().entrySet().stream()
                        .map(each -> each.getKey().value() + "=" + each.getValue().getFirst())
                        .collect(Collectors.joining(","));
        String text = list.length() <= FOUNDERS_CHARS_MAX ? list : Long.toHexString(digest(list));
        return new ClusterRecord(name, clusterId, name + " " + text, self, false, founders);
    }

    /** Returns the first 64 bits of the SHA-256 of {@code text}. */
    public static long digest(String text) {
        try {
            MessageDigest sha256 = MessageDigest.getInstance("SHA-256");
            return ByteBuffer.wrap(sha256.digest(text.getBytes(StandardCharsets.UTF_8))).getLong();
        } catch (NoSuchAlgorithmException missing) {
            throw new IllegalStateException("every JDK has SHA-256", missing);
        }
    }

    /** Returns this record after a new cluster with the id {@code next} was forced. */
    public ClusterRecord withClusterId(long next) {
        return new ClusterRecord(name, next, initialCluster, self, joined, addresses);
    }

    /** The configuration that Raft starts with. A member that joined learns it from the log. */
    public Members initialConfiguration() {
        return joined
                ? Members.NONE
                : Members.of(addresses.urls().keySet().toArray(ServerId[]::new))
                        .withAddresses(addresses.encode());
    }

    /** Whether this member founded the cluster alone. */
    public boolean isOnlyMember() {
        return !joined && addresses.urls().size() == 1;
    }

    /** The identity to check the storage against, with a new incarnation for an empty one. */
    public Identity expectedIdentity() {
        return Identity.expected(clusterId, self, Chance.system().bits(), name);
    }

    public String encode() {
        List<String> lines = new ArrayList<>();
        lines.add(HEADER);
        lines.add(name);
        lines.add(Long.toHexString(clusterId));
        lines.add(Long.toString(self.value()));
        lines.add(joined ? "joined" : "founded");
        lines.add(initialCluster);
        addresses
                .urls()
                .forEach((id, urls) -> lines.add(id.value() + " " + String.join(" ", urls)));
        lines.add(checksum(lines));
        return String.join("\n", lines) + "\n";
    }

    /** Throws {@link IllegalArgumentException}, whose message continues "the file …". */
    public static ClusterRecord decode(String text) {
        List<String> lines = text.lines().toList();
        String header = lines.isEmpty() ? "" : lines.getFirst();
        if (header.startsWith("jangada cluster ")) {
            throw new IllegalArgumentException("was written by a Jangada server, not by RaftNode");
        }
        if (header.matches("jangada embedded [2-9]")) {
            throw new IllegalArgumentException("was written by a newer release of Jangada");
        }
        if (!header.equals(HEADER)
                || lines.size() <= FIXED_LINES
                || !lines.getLast().equals(checksum(lines.subList(0, lines.size() - 1)))) {
            throw new IllegalArgumentException("is corrupt");
        }
        Addresses addresses = Addresses.NONE;
        for (String line : lines.subList(FIXED_LINES, lines.size() - 1)) {
            List<String> words = List.of(line.split(" ", -1));
            ServerId id = new ServerId(Long.parseLong(words.getFirst()));
            addresses = addresses.with(id, words.subList(1, words.size()));
        }
        return new ClusterRecord(
                lines.get(1),
                Long.parseUnsignedLong(lines.get(2), 16),
                lines.get(5),
                new ServerId(Long.parseLong(lines.get(3))),
                lines.get(4).equals("joined"),
                addresses);
    }

    /** Returns the line that ends a record with these lines. */
    public static String checksum(List<String> lines) {
        CRC32C crc = new CRC32C();
        crc.update(String.join("\n", lines).getBytes(StandardCharsets.UTF_8));
        return "crc32c " + Long.toHexString(crc.getValue());
    }
}
