package io.jangada.server.datadir;

import io.jangada.node.storage.Identity;
import io.jangada.raft.Members;
import io.jangada.raft.ServerId;
import io.jangada.server.config.Flags;
import io.jangada.server.config.InitialCluster;
import io.jangada.server.config.MemberUrl;
import io.jangada.server.config.ServerConfig;
import io.jangada.server.config.ServerFlags;
import io.jangada.server.config.StartupException;
import io.jangada.server.peer.NettyPeerSockets;
import io.jangada.transport.Addresses;
import io.jangada.transport.FormerMemberLookup;
import io.jangada.transport.Joining;
import io.jangada.transport.PeerTls;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.lang.System.Logger.Level;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Records how this member entered its cluster: as an initial member (possibly restored from a
 * backup), by joining, or through {@code --force-new-cluster}. The record is the first thing
 * written to a data directory, because the flags may change later. It is rewritten when the cluster
 * ID changes.
 *
 * <p>It is stored as text in the file {@code cluster}, one line each for the format version, the
 * cluster ID, the member ID, the mode (or {@code restored} and a digest) and the initial cluster.
 * One line follows for each member known at the time, with its ID, peer URLs and name.
 *
 * @param initialCluster the initial members of the cluster, in canonical form
 * @param mode how this member entered the cluster
 * @param restoreDigest a digest of the backup that the cluster was restored from, or empty. The IDs
 *     depend on it, so a different backup with the same flags gives a different cluster
 * @param knownMembers the members at the time of the bootstrap
 */
public record ClusterBootstrap(
        long clusterId,
        ServerId memberId,
        String initialCluster,
        Mode mode,
        String restoreDigest,
        List<KnownMember> knownMembers) {
    private static final System.Logger LOG = System.getLogger(ClusterBootstrap.class.getName());
    private static final String VERSION = "jangada cluster 1";
    private static final String RESTORED = "restored ";

    /** How long a joining member waits for its peers, which may be starting as well. */
    private static final Duration PEER_START_TIMEOUT = Duration.ofSeconds(10);

    /** How a member entered its cluster. The names are stored in the file. */
    public enum Mode {
        BEGUN,
        JOINED,
        /**
         * Became a cluster of one through {@code --force-new-cluster}, and has not been started
         * without that flag since.
         */
        FORCED,
        /** Was forced, and has been started without the flag since, so it may be forced again. */
        KEPT;

        String text() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /**
     * A member of the cluster at the time of the bootstrap.
     *
     * @param name empty if unknown
     */
    public record KnownMember(ServerId parseId, String name, List<String> peerUrls) {
        public KnownMember {
            peerUrls = List.copyOf(peerUrls);
        }
    }

    public ClusterBootstrap {
        knownMembers = List.copyOf(knownMembers);
    }

    /** For an initial member of the cluster that the flags describe. */
    public static ClusterBootstrap ofInitialMember(ServerConfig config) {
        return ofInitialMember(config, "");
    }

    /**
     * For an initial member of a cluster that is restored from the backup with the given digest.
     */
    static ClusterBootstrap ofInitialMember(ServerConfig config, String restoreDigest) {
        return ofInitialMember(config.cluster(), config.name(), restoreDigest);
    }

    /** For the initial member {@code ownName}, when there is no server configuration. */
    static ClusterBootstrap ofInitialMember(
            InitialCluster initial, String ownName, String restoreDigest) {
        InitialCluster cluster = initial.withRestoreDigest(restoreDigest);
        List<KnownMember> knownMembers = new ArrayList<>();
        cluster.peerUrls()
                .forEach((name, urls) ->
                        knownMembers.add(
                                new KnownMember(
                                        new ServerId(cluster.memberId(name)),
                                        name,
                                        MemberUrl.texts(urls))));
        return new ClusterBootstrap(
                cluster.clusterId(),
                new ServerId(cluster.memberId(ownName)),
                cluster.toString(),
                Mode.BEGUN,
                restoreDigest,
                knownMembers);
    }

    /**
     * For an initial member's empty directory. If the member has run before under other IDs than
     * the flags give, as in a restored cluster, it takes those, so that it can be re-admitted.
     */
    static ClusterBootstrap foundOrRejoin(ServerConfig config) {
        ClusterBootstrap initial = ofInitialMember(config);
        List<String> own = MemberUrl.texts(config.advertisePeerUrls());
        Joining cluster =
                FormerMemberLookup.find(
                                otherMembersUrls(config).stream()
                                        .map(MemberUrl::peerAddress)
                                        .toList(),
                                config.cluster().token(),
                                own,
                                config.security().peers(),
                                NettyPeerSockets::new)
                        .orElse(null);
        ServerId self = cluster == null ? null : findByPeerUrls(cluster.addresses(), own);
        if (cluster == null
                || self == null
                || (cluster.clusterId() == initial.clusterId && self.equals(initial.memberId))) {
            return initial;
        }
        LOG.log(
                Level.WARNING,
                "the data directory is empty, but this member has run before as member %s of cluster %x; it founds no new cluster"
                        .formatted(self, cluster.clusterId()));
        return of(cluster, self);
    }

    private static List<MemberUrl> otherMembersUrls(ServerConfig config) {
        return config.cluster().peerUrls().entrySet().stream()
                .filter(member -> !member.getKey().equals(config.name()))
                .flatMap(member -> member.getValue().stream())
                .toList();
    }

    /** Joins a cluster to which this member was already added, and asks the peers for its ID. */
    static ClusterBootstrap join(ServerConfig config) throws StartupException {
        List<String> own = MemberUrl.texts(config.advertisePeerUrls());
        List<MemberUrl> others = otherMembersUrls(config);
        if (others.isEmpty()) {
            throw new StartupException(
                    "--initial-cluster-state existing needs at least one other member in"
                            + " --initial-cluster, which this member can ask for its ID");
        }
        MemberDiscovery discovery =
                new MemberDiscovery(
                        others,
                        config.security().peers(),
                        0,
                        response -> findByPeerUrls(response.addresses(), own) != null);
        return switch (discovery.discover(PEER_START_TIMEOUT)) {
            case MemberDiscovery.Found(MemberUrl by, Joining response) -> {
                ServerId self = Objects.requireNonNull(findByPeerUrls(response.addresses(), own));
                LOG.log(Level.INFO, "peer {0} reports that this member has the ID {1}", by, self);
                yield of(response, self);
            }
            case MemberDiscovery.NotFound(MemberUrl by, _) ->
                    throw notAdded(by + " lists no member with the peer URLs " + own, config);
            case MemberDiscovery.NoResponse(String why) -> throw notAdded(why, config);
        };
    }

    private static StartupException notAdded(String why, ServerConfig config) {
        return new StartupException(
                why
                        + "; add this member first: jangada member add "
                        + config.name()
                        + " --peer-urls="
                        + MemberUrl.join(config.advertisePeerUrls()));
    }

    /**
     * Checks a member that joined and whose data does not yet show its membership. Throws if a
     * majority of the cluster confirms a configuration without it. Otherwise the member may start.
     */
    void checkStillMember(Path directory, @Nullable PeerTls tls) throws StartupException {
        List<MemberUrl> urls = new ArrayList<>();
        for (KnownMember member : knownMembers) {
            urls.addAll(
                    MemberUrl.parseList("initial-cluster", String.join(",", member.peerUrls())));
        }
        MemberDiscovery discovery =
                new MemberDiscovery(
                        urls,
                        tls,
                        clusterId,
                        response -> response.members().all().contains(memberId));
        if (discovery.discover(Duration.ZERO) instanceof MemberDiscovery.NotFound unknown
                && unknown.confirmed()) {
            throw StartupException.removed(
                    "member "
                            + memberId
                            + " was removed from the cluster before it had any data; delete "
                            + directory
                            + " and add the member again");
        }
    }

    private static @Nullable ServerId findByPeerUrls(Addresses addresses, List<String> own) {
        for (Map.Entry<ServerId, List<String>> member : addresses.urls().entrySet()) {
            if (new TreeSet<>(member.getValue()).equals(new TreeSet<>(own))) {
                return member.getKey();
            }
        }
        return null;
    }

    private static ClusterBootstrap of(Joining response, ServerId self) {
        List<KnownMember> knownMembers = new ArrayList<>();
        response.addresses()
                .urls()
                .forEach((id, urls) -> knownMembers.add(new KnownMember(id, "", urls)));
        return new ClusterBootstrap(
                response.clusterId(),
                self,
                response.initialCluster(),
                Mode.JOINED,
                "",
                knownMembers);
    }

    /** Returns the record of the single-member cluster that {@code --force-new-cluster} creates. */
    ClusterBootstrap afterForceNewCluster(Identity identity, String name, List<String> peerUrls) {
        return new ClusterBootstrap(
                identity.clusterId(),
                memberId,
                initialCluster,
                Mode.FORCED,
                "",
                List.of(new KnownMember(memberId, name, peerUrls)));
    }

    /** Returns the record of a forced member after its first start without the flag. */
    ClusterBootstrap afterNormalStart() {
        return new ClusterBootstrap(
                clusterId, memberId, initialCluster, Mode.KEPT, "", knownMembers);
    }

    /**
     * The configuration that Raft starts with. It is empty for a member that joined, which learns
     * the configuration from the leader's log.
     */
    public Members initialConfiguration() {
        if (mode == Mode.JOINED) {
            return Members.NONE;
        }
        TreeSet<ServerId> voters = new TreeSet<>();
        knownMembers.forEach(member -> voters.add(member.parseId()));
        return new Members(
                voters,
                Collections.emptySortedSet(),
                Collections.emptySortedSet(),
                Collections.emptySortedSet(),
                addresses().encode());
    }

    public Addresses addresses() {
        TreeMap<ServerId, List<String>> urls = new TreeMap<>();
        knownMembers.forEach(member -> urls.put(member.parseId(), member.peerUrls()));
        return new Addresses(urls);
    }

    /** The member names that were known at the bootstrap. */
    public SortedMap<ServerId, String> names() {
        TreeMap<ServerId, String> names = new TreeMap<>();
        knownMembers.stream()
                .filter(member -> !member.name().isEmpty())
                .forEach(member -> names.put(member.parseId(), member.name()));
        return names;
    }

    /** Whether the name and the cluster token in {@code flags}, if given, match this record. */
    boolean matchesFlags(Flags flags) throws StartupException {
        String own = names().getOrDefault(memberId, "");
        if (!flags.text(ServerFlags.NAME, own).equals(own)) {
            return false;
        }
        if (!flags.isSet(ServerFlags.INITIAL_CLUSTER_TOKEN)) {
            return true;
        }
        String token = flags.text(ServerFlags.INITIAL_CLUSTER_TOKEN);
        InitialCluster fromFlags = InitialCluster.parse("initial-cluster", initialCluster, token);
        return fromFlags.withRestoreDigest(restoreDigest).clusterId() == clusterId;
    }

    /** Whether this was the only member at the bootstrap. */
    public boolean isOnlyMember() {
        return mode != Mode.JOINED && knownMembers.size() == 1;
    }

    /** Stores this record in {@code dataDir}, durably. */
    public void write(Path dataDir) throws IOException {
        StringBuilder text = new StringBuilder(VERSION).append('\n');
        text.append(Long.toHexString(clusterId)).append('\n');
        text.append(memberId).append('\n');
        text.append(restoreDigest.isEmpty() ? mode.text() : RESTORED + restoreDigest).append('\n');
        text.append(initialCluster).append('\n');
        for (KnownMember member : knownMembers) {
            text.append(member.parseId()).append(' ').append(String.join(",", member.peerUrls()));
            text.append(' ').append(member.name()).append('\n');
        }
        MirroredText.of(dataDir, DataDirectory.CLUSTER).write(text.toString());
    }

    public static ClusterBootstrap read(Path file) throws StartupException {
        try {
            return parse(file, Files.readString(file));
        } catch (IOException cause) {
            throw new StartupException(file + " cannot be read", cause);
        }
    }

    static ClusterBootstrap parse(Path file, String text) throws StartupException {
        try {
            List<String> lines = text.lines().toList();
            if (!lines.getFirst().equals(VERSION)) {
                throw new StartupException(
                        file + " has an unsupported format version: \"" + lines.getFirst() + "\"");
            }
            List<KnownMember> knownMembers = new ArrayList<>();
            for (String line : lines.subList(5, lines.size())) {
                String[] parts = line.split(" ", 3);
                knownMembers.add(
                        new KnownMember(parseId(parts[0]), parts[2], List.of(parts[1].split(","))));
            }
            String modeLine = lines.get(3);
            return new ClusterBootstrap(
                    Long.parseUnsignedLong(lines.get(1), 16),
                    parseId(lines.get(2)),
                    lines.get(4),
                    modeLine.startsWith(RESTORED)
                            ? Mode.BEGUN
                            : Mode.valueOf(modeLine.toUpperCase(Locale.ROOT)),
                    modeLine.startsWith(RESTORED) ? modeLine.substring(RESTORED.length()) : "",
                    knownMembers);
        } catch (RuntimeException cause) {
            throw new StartupException(file + " cannot be read", cause);
        }
    }

    private static ServerId parseId(String text) {
        return new ServerId(Long.parseUnsignedLong(text, 16));
    }
}
