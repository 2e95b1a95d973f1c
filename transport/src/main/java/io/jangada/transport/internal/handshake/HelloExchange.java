package io.jangada.transport.internal.handshake;

import io.jangada.node.ClusterVersion;
import io.jangada.node.PeerHandshake;
import io.jangada.node.Transport.Receiver;
import io.jangada.node.VersionHandshake;
import io.jangada.node.VersionSupport;
import io.jangada.node.boot.BootClaim;
import io.jangada.node.boot.BootGuard;
import io.jangada.node.boot.Ruling;
import io.jangada.node.internal.advice.GuardWording;
import io.jangada.node.internal.advice.Wording;
import io.jangada.node.internal.codec.CodecSupport;
import io.jangada.node.internal.os.OsError;
import io.jangada.raft.Bytes;
import io.jangada.raft.Malformed;
import io.jangada.raft.Members;
import io.jangada.raft.ServerId;
import io.jangada.transport.Address;
import io.jangada.transport.Incarnations;
import io.jangada.transport.PeerTls;
import io.jangada.transport.TransportSettings;
import io.jangada.transport.internal.codec.ConnectionType;
import io.jangada.transport.internal.codec.Headers;
import io.jangada.transport.internal.codec.PeerMessages;
import io.jangada.transport.internal.codec.PeerProtocol;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * Builds this member's hello, the handshake header of every peer call, and decides whether to
 * accept the hellos of others.
 *
 * <p>Verification is synchronized because a peer's connections send their hellos concurrently, and
 * only the first may record the peer's incarnation.
 */
public final class HelloExchange {
    static final String HELLO_HEADER = "jangada-hello-bin";

    /** The trailer that marks a refusal because the caller was removed from the cluster. */
    public static final String REMOVED_TRAILER = "jangada-removed";

    private final TransportSettings settings;
    private final PeerDirectory peers;
    private final Incarnations incarnations;
    private final BootExchange boots;
    private final FoundingExchange founding;
    private final CodecExchange codecs = new CodecExchange();

    /** Founders with this cluster token or name may ask for their former cluster. */
    private volatile @Nullable String clusterToken;

    /** The member behind this transport; null until the transport starts. */
    private volatile @Nullable Receiver member;

    public HelloExchange(
            TransportSettings settings,
            PeerDirectory peers,
            Incarnations incarnations,
            @Nullable BootGuard bootGuard) {
        this.boots = new BootExchange(settings.self(), bootGuard, peers.logPrefix());
        this.founding = new FoundingExchange(bootGuard, peers);
        this.settings = settings;
        this.peers = peers;
        this.incarnations = incarnations;
    }

    /** Sets the member whose versions the hellos advertise, and that knows the removed ids. */
    public void attach(Receiver receiver) {
        codecs.attach(receiver);
        member = receiver;
    }

    public ServerId self() {
        return settings.self();
    }

    public FoundingExchange founding() {
        return founding;
    }

    public void setClusterToken(@Nullable String token) {
        clusterToken = token;
    }

    /** The wording of the product that runs this member. */
    public Wording wording() {
        return GuardWording.of(boots.guard());
    }

    /**
     * Whether a refusal needs no warning. A host starts and deletes its replicas as their
     * membership changes. A replica that knows itself to be refused has logged why, and only its
     * host knows whether that needs an operator.
     */
    public boolean isRoutine(String description) {
        boolean hosted = !peers.logPrefix().isEmpty();
        return hosted
                && (HandshakeErrors.isOtherMembership(description)
                        || HandshakeErrors.isAlreadyRefused(description));
    }

    /** Whether the request comes from the address of a member that has run in this cluster. */
    public boolean isFormerMember(PeerMessages.FormerMemberRequest request) {
        Set<Address> addresses = Set.copyOf(PeerProtocol.parseUrls(request.peerUrls()));
        return request.token().equals(clusterToken)
                && !founding.hasEmptyLog()
                && peers.configuredIds().stream()
                        .filter(peer -> incarnations.known(peer) != 0)
                        .anyMatch(peer ->
                                addresses.equals(Set.copyOf(peers.configuredAddresses(peer))));
    }

    public BootExchange boots() {
        return boots;
    }

    /** The result of verifying a hello. */
    public sealed interface Verdict {}

    /**
     * The sender is a configured member and, with mutual TLS, has a certificate for its configured
     * host.
     */
    public record Accepted(
            ServerId from,
            ConnectionType type,
            long electionTimeoutMillis,
            VersionSupport versions,
            @Nullable BootClaim claim)
            implements Verdict {}

    /**
     * The sender belongs to this cluster, but the local configurations do not list it, or list it
     * at another host. It may know a later configuration than this member does.
     *
     * @param memberAtIndexPlusOne one more than a committed index at which the sender was a member;
     *     0 if it knows none
     * @param configured the sender's configured addresses; empty if it is not configured
     */
    public record Provisional(
            Accepted hello, List<String> urls, long memberAtIndexPlusOne, List<Address> configured)
            implements Verdict {}

    /**
     * @param description for the gRPC status; {@link HandshakeErrors} turns it into log messages
     * @param from the caller that {@code ruling} is about; null if there is no ruling
     */
    public record Refused(
            String description, boolean removed, @Nullable Ruling ruling, @Nullable ServerId from)
            implements Verdict {

        public Refused(String description) {
            this(description, false, null, null);
        }
    }

    /** Builds the headers with this member's hello for a call to {@code peer}. */
    public Headers helloHeaders(ServerId peer, ConnectionType type, long electionTimeoutMillis) {
        Receiver own = member;
        HelloHeader.Versions versions =
                own == null ? HelloHeader.Versions.ABSENT : HelloVersions.advertise(own);
        HelloHeader hello =
                new HelloHeader(
                        HelloVersions.protocolVersion(versions),
                        settings.clusterId(),
                        settings.self().value(),
                        peer.value(),
                        settings.incarnation(),
                        settings.initialCluster(),
                        type.code(),
                        peers.memberAtIndex() + 1,
                        peers.ownUrls(),
                        electionTimeoutMillis,
                        versions,
                        boots.ownBoots());
        Headers headers = new Headers();
        headers.put(HELLO_HEADER, hello.encode());
        boots.addPartners(headers);
        codecs.advertise(headers);
        return headers;
    }

    /** Builds the response that tells a joining server about the cluster. */
    public Bytes membersReply(Members committed) {
        return PeerMessages.encodeMembersReply(
                settings.clusterId(), settings.initialCluster(), committed);
    }

    /**
     * Decides whether to accept a caller. For a verified member it also records the incarnation and
     * the advertised URLs.
     *
     * @param certificate the caller's certificate; null if none is required
     */
    public Verdict verify(Headers headers, @Nullable X509Certificate certificate) {
        Bytes bytes = headers.get(HELLO_HEADER);
        if (bytes == null) {
            return new Refused("the call has no hello header");
        }
        CodecSupport codec = CodecExchange.supportOf(headers);
        if (codec == null) {
            return new Refused("the codecs header cannot be parsed");
        }
        try {
            return verify(
                    HelloHeader.decode(bytes),
                    BootExchange.partnersOf(headers),
                    codec,
                    certificate);
        } catch (Malformed ignored) {
            return new Refused("the hello header cannot be parsed");
        } catch (UncheckedIOException failure) {
            return onStorageFailure(failure);
        }
    }

    /** A full disk only refuses the caller: a member that stopped would stop at every restart. */
    private Refused onStorageFailure(UncheckedIOException failure) {
        IOException cause = Objects.requireNonNull(failure.getCause());
        String refusal = "member " + self() + " cannot record the caller's data directory: ";
        if (OsError.isDiskFull(cause)) {
            return new Refused(refusal + "its disk is full");
        }
        Receiver own = member;
        if (own != null) {
            own.storageFailed(String.valueOf(failure.getMessage()), cause);
        }
        return new Refused(refusal + "its disk has failed");
    }

    private synchronized Verdict verify(
            HelloHeader hello,
            Map<ServerId, Long> partners,
            CodecSupport codec,
            @Nullable X509Certificate certificate) {
        String mismatch = findMismatch(hello);
        if (mismatch != null) {
            founding.onMismatchedHello(hello, addresses -> coversAny(certificate, addresses));
            return new Refused(mismatch);
        }
        ServerId from = new ServerId(hello.from());
        List<Address> configured = peers.configuredAddresses(from);
        boolean verified = !configured.isEmpty() && coversAny(certificate, configured);
        if (!verified
                && certificate != null
                && !isAdvertisedAddressCredible(certificate, from, hello)) {
            if (configured.isEmpty() && hello.peerUrls().isEmpty()) {
                // A joining member learns its URLs from the log, so its certificate may be right.
                return new Refused(describeUnknownMember(hello));
            }
            return new Refused(
                    "the certificate of %s is not for a host where member %s is reached"
                            .formatted(certificate.getSubjectX500Principal(), from));
        }
        ConnectionType type = ConnectionType.ofCode(hello.lane());
        if (type == null) {
            return new Refused("connection type " + hello.lane() + " is unknown");
        }
        BootClaim claim;
        try {
            claim = boots.claimOf(hello);
        } catch (Malformed malformed) {
            return new Refused(malformed.what());
        }
        long knownIncarnation = incarnations.known(from);
        PeerHandshake handshake = peers.handshake();
        PeerHandshake.Verdict verdict =
                handshake.judge(from, hello.incarnation(), hello.belongs() - 1, knownIncarnation);
        if (verdict == PeerHandshake.Verdict.REMOVED || isKnownRemoved(from)) {
            String description = HandshakeErrors.removed(from, handshake.commitIndex());
            return new Refused(description, true, null, null);
        }
        // With a claim the boot guard decides, because it knows of re-admitted incarnations.
        if (verdict == PeerHandshake.Verdict.OTHER_INCARNATION && claim == null) {
            // The peer lost its vote and its log with its disk, so it could break Raft's
            // guarantees.
            return new Refused(
                    HandshakeErrors.otherIncarnation(from, knownIncarnation, hello.incarnation()));
        }
        VersionSupport versions = HelloVersions.support(hello.versions());
        if (versions == null) {
            return new Refused("the hello has an invalid release name or invalid cluster versions");
        }
        String unsupported = findVersionMismatch(hello, versions, verified);
        if (unsupported != null) {
            return new Refused(unsupported);
        }
        String otherCodec = codecs.findMismatch(codec);
        if (otherCodec != null) {
            if (verified) {
                codecs.onRefused(from, codec);
            }
            return new Refused(otherCodec);
        }
        if (boots.hasOtherHistory(from, partners)) {
            founding.onOtherHistory(from);
            return new Refused(HandshakeErrors.OTHER_HISTORY);
        }
        Ruling ruling = boots.judge(from, claim, knownIncarnation, verified);
        if (ruling instanceof Ruling.Refused refused
                && refused.cause() == Ruling.Cause.OTHER_INCARNATION
                && claim != null
                && !claim.emptyLog()) {
            founding.onOtherHistory(from);
        }
        if (!(ruling instanceof Ruling.Accepted)) {
            return new Refused(
                    BootExchange.describe(from, ruling, knownIncarnation, hello.incarnation()),
                    false,
                    ruling,
                    from);
        }
        Accepted accepted =
                new Accepted(from, type, hello.electionTimeoutMillis(), versions, claim);
        codecs.onAccepted(from, codec);
        if (!verified) {
            return acceptProvisionally(accepted, hello, configured, certificate);
        }
        if (knownIncarnation != hello.incarnation()) {
            incarnations.remember(from, hello.incarnation());
        }
        founding.onHello(from, claim);
        peers.recordVerified(from, hello.peerUrls());
        return accepted;
    }

    /** Whether {@code peer} is among the removed ids that this member keeps. */
    public boolean isKnownRemoved(ServerId peer) {
        Receiver own = member;
        return own != null && peers.handshake().isKnownRemoved(peer, own);
    }

    /** An unverified caller's cluster version does not count, because it could stop this member. */
    private @Nullable String findVersionMismatch(
            HelloHeader hello, VersionSupport versions, boolean verified) {
        Receiver own = member;
        int applied = verified ? hello.versions().clusterVersion() : ClusterVersion.INITIAL;
        return own == null
                ? null
                : VersionHandshake.check(
                        self(),
                        wording().id(self()),
                        own,
                        new ServerId(hello.from()),
                        versions,
                        applied);
    }

    /**
     * Whether to accept the addresses that a caller advertises, although its certificate matches
     * none of its configured hosts.
     *
     * <p>A non-member only needs a certificate for an advertised host. A member's new address is
     * believed only while there is no leader, since a leader would have replicated the move, and
     * never if another member uses that host.
     */
    private boolean isAdvertisedAddressCredible(
            X509Certificate certificate, ServerId from, HelloHeader hello) {
        List<Address> advertised = PeerProtocol.parseUrls(hello.peerUrls());
        if (!peers.isMember(from)) {
            return coversAny(certificate, advertised);
        }
        List<Address> taken = new ArrayList<>(PeerProtocol.parseUrls(peers.ownUrls()));
        peers.configuredIds().stream()
                .filter(other -> !other.equals(from))
                .forEach(other -> taken.addAll(peers.configuredAddresses(other)));
        List<String> takenHosts = taken.stream().map(Address::host).toList();
        List<Address> free =
                advertised.stream().filter(each -> !takenHosts.contains(each.host())).toList();
        return coversAny(certificate, peers.all().getOrDefault(from, List.of()))
                || (!peers.hasLeader() && coversAny(certificate, free));
    }

    /**
     * Handles the refusal of this member's hello by {@code peer}, and informs {@code receiver} if
     * it proves that this member was removed or has lost its data.
     *
     * @param removed whether the refusal had the trailer {@link #REMOVED_TRAILER}
     */
    public void onRefused(
            ServerId peer,
            Address address,
            String description,
            boolean removed,
            Receiver receiver) {
        if (!isCredible(peer, address)) {
            return;
        }
        PeerHandshake handshake = peers.handshake();
        if (removed && handshake.onRemovalReported(peer, HandshakeErrors.removedAt(description))) {
            receiver.removed(peer);
        } else if (HandshakeErrors.isOtherIncarnation(description)
                && handshake.onIncarnationRefused(peer)) {
            receiver.incarnationRefused(peer);
        }
    }

    /** Handles the ruling that came with the refusal of this member's hello by {@code peer}. */
    public void onRuling(ServerId peer, Address address, Ruling ruling, Receiver receiver) {
        if (isCredible(peer, address)) {
            boots.onRuling(peer, ruling, receiver);
        }
    }

    /** Without this check, any server that claims to be of this cluster could stop a member. */
    public boolean isCredible(ServerId peer, Address address) {
        return peers.configuredAddresses(peer).contains(address) || !peers.hasLeader();
    }

    /** True without a certificate, because none is required then. */
    private boolean coversAny(@Nullable X509Certificate certificate, List<Address> addresses) {
        PeerTls tls = settings.tls();
        return tls == null
                || certificate == null
                || addresses.stream().anyMatch(each -> tls.proof().test(certificate, each.host()));
    }

    /**
     * Accepts the caller provisionally at the advertised URLs that its certificate covers, or
     * refuses it if there are none.
     */
    private Verdict acceptProvisionally(
            Accepted accepted,
            HelloHeader hello,
            List<Address> configured,
            @Nullable X509Certificate certificate) {
        List<String> urls =
                hello.peerUrls().stream()
                        .filter(url -> coversAny(certificate, PeerProtocol.parseUrls(List.of(url))))
                        .toList();
        return urls.isEmpty()
                ? new Refused(describeUnknownMember(hello))
                : new Provisional(accepted, urls, hello.belongs(), configured);
    }

    private String describeUnknownMember(HelloHeader hello) {
        List<String> known = peers.configuredIds().stream().map(ServerId::toString).toList();
        return "member id is unknown: this member knows %s, the peer says %x"
                .formatted(String.join(", ", known), hello.from());
    }

    /** Describes why the hello does not fit this member and cluster, or returns null if it does. */
    private @Nullable String findMismatch(HelloHeader hello) {
        if (!HelloVersions.hasKnownProtocol(hello)) {
            return describeMismatch(
                    "protocol version",
                    PeerProtocol.PROTOCOL_VERSION + "",
                    Integer.toUnsignedString(hello.protocolVersion()));
        }
        if (hello.clusterId() != settings.clusterId()) {
            return describeMismatch(
                    "cluster id",
                    Long.toHexString(settings.clusterId()),
                    Long.toHexString(hello.clusterId()));
        }
        if (!hello.initialCluster().equals(settings.initialCluster())) {
            return describeMismatch(
                    "initial cluster", settings.initialCluster(), hello.initialCluster());
        }
        if (hello.to() != settings.self().value()) {
            return "member id differs: this member is %s, the peer looks for %x"
                    .formatted(settings.self(), hello.to());
        }
        if (hello.from() == 0) {
            return describeUnknownMember(hello);
        }
        return hello.incarnation() == 0 ? "the hello has no incarnation" : null;
    }

    private static String describeMismatch(String field, String ours, String theirs) {
        return field + " differs: this member has " + ours + ", the peer says " + theirs;
    }
}
