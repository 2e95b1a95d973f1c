package io.jangada.server.datadir;

import io.jangada.embedded.internal.host.ClusterRecord;
import io.jangada.node.Chance;
import io.jangada.node.storage.NewCluster;
import io.jangada.raft.Malformed;
import io.jangada.raft.Members;
import io.jangada.raft.ServerId;
import io.jangada.server.config.MemberUrl;
import io.jangada.server.config.ServerConfig;
import io.jangada.transport.Addresses;

import org.jspecify.annotations.Nullable;

import java.util.Collections;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Builds the configuration for {@code --force-new-cluster}: this member alone, at its previous peer
 * URLs.
 */
final class ForceNewCluster {
    private ForceNewCluster() {}

    /**
     * The cluster ID is random, so that two clusters forced from copies of one directory differ.
     */
    static NewCluster of(ClusterRecord bootstrap, ServerConfig config) {
        return new NewCluster(
                Chance.system().bits(),
                latest -> members(bootstrap.memberId(), peerUrls(bootstrap, config, latest)));
    }

    private static Members members(ServerId self, List<String> urls) {
        return new Members(
                new TreeSet<>(List.of(self)),
                Collections.emptySortedSet(),
                Collections.emptySortedSet(),
                Collections.emptySortedSet(),
                Addresses.NONE.with(self, urls).encode());
    }

    /** The member's peer URLs in the latest configuration, or else those of the flags. */
    static List<String> peerUrls(
            ClusterRecord bootstrap, ServerConfig config, @Nullable Members latest) {
        TreeMap<ServerId, List<String>> known = new TreeMap<>(bootstrap.addresses().urls());
        if (latest != null) {
            try {
                known.putAll(Addresses.of(latest).urls());
            } catch (Malformed unreadable) {
                throw new IllegalStateException(
                        "the latest configuration has malformed peer URLs", unreadable);
            }
        }
        return known.getOrDefault(
                bootstrap.memberId(), MemberUrl.texts(config.advertisePeerUrls()));
    }
}
