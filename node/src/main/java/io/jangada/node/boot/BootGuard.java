package io.jangada.node.boot;

import io.jangada.node.boot.BootState.PeerBoot;
import io.jangada.node.storage.BootFile;
import io.jangada.node.storage.Disk;
import io.jangada.node.storage.Identity;
import io.jangada.raft.Members;
import io.jangada.raft.Message;
import io.jangada.raft.ServerId;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.function.LongSupplier;

/**
 * Keeps a data directory that went back in time from voting. It shows this member's latest boots to
 * its peers, remembers theirs durably, and rules on their claims. node/DESIGN.md explains why a
 * re-admission is safe.
 *
 * <p>The transport calls {@link #claim}, {@link #judge}, {@link #onAcceptedBy}, {@link #onRuling}
 * and {@link #connect}, and returns the guard from {@code Transport.bootGuard}; the member does the
 * rest.
 *
 * <p>Thread-safe. The synchronized methods may wait for the disk, and throw {@link
 * UncheckedIOException} if it fails. The others never block, so the Raft thread may call them.
 */
public final class BootGuard {
    private static final Ruling ACCEPTED = new Ruling.Accepted();

    /** The re-admissions of the committed configuration, which is in effect at {@code position}. */
    private record Committed(SortedMap<ServerId, Readmission> all, LogPosition position) {}

    /** The directory that was last refused for a peer. */
    private record RefusedDirectory(BootClaim claim, boolean otherIncarnation) {}

    private final Identity identity;
    private final BootFile file;
    private final LongSupplier random;
    private final LongSupplier clock;
    private final FoundingGuard founding;
    private final CloneDetector clones = new CloneDetector();
    private final Map<ServerId, RefusedDirectory> refusedPeers = new ConcurrentSkipListMap<>();
    private final Set<ServerId> acceptedBy = new ConcurrentSkipListSet<>();
    private final Set<Connection> connections = ConcurrentHashMap.newKeySet();

    /** Replaced after the write, so that no hello relies on a value that is not durable. */
    private volatile BootState state;

    private volatile @Nullable UncheckedIOException diskFailure;

    // Written by the Raft thread.
    private volatile SortedMap<ServerId, Readmission> latest = Collections.emptySortedMap();
    private volatile Committed committed =
            new Committed(Collections.emptySortedMap(), LogPosition.START);
    private volatile boolean soleVoter;
    private volatile boolean emptyLog;
    private volatile boolean leads;
    private volatile boolean voter;
    private volatile boolean leaderKnown;

    private BootGuard(
            Identity identity,
            BootFile file,
            BootState state,
            LongSupplier random,
            LongSupplier clock) {
        this.identity = identity;
        this.file = file;
        this.state = state;
        this.random = random;
        this.clock = clock;
        this.founding = new FoundingGuard(identity.memberId(), this, clock);
    }

    /**
     * Records a new boot in a recovered directory, durably.
     *
     * @param disk the member's directory
     * @param identity the identity that recovery returned
     * @param random the source of boot ids
     * @param clock monotonic time in nanoseconds
     * @throws IOException if the file {@code boots} is corrupt or cannot be written
     */
    public static BootGuard open(
            Disk disk, Identity identity, LongSupplier random, LongSupplier clock)
            throws IOException {
        BootFile file = BootFile.open(disk, identity);
        BootState state = afterBoot(file.body(), identity.clusterId(), random.getAsLong());
        file.write(state.encode());
        return new BootGuard(identity, file, state, random, clock);
    }

    private static BootState afterBoot(@Nullable ByteBuffer body, long clusterId, long bootId) {
        if (body == null) {
            return BootState.initial(clusterId, BootHistory.first(bootId));
        }
        BootState stored = BootState.decode(body);
        if (stored.clusterId() != clusterId) {
            // The operator has forced a new cluster, whose history is whatever this directory has.
            // Its old configurations still name the re-admission, and new members replay them.
            return BootState.initial(clusterId, stored.history().next(bootId))
                    .asReadmitted(stored.readmission(), LogPosition.START);
        }
        // Restarts of a refused directory must not push the evidence out of its history.
        return stored.refused() ? stored : stored.withNextBoot(bootId);
    }

    // This member's own directory.

    /** Returns what to say in a hello now. */
    public BootClaim claim() {
        BootState now = state;
        return new BootClaim(
                identity.incarnation(),
                now.history(),
                now.readmission(),
                now.refused(),
                emptyLog,
                soleVoter);
    }

    /** Whether this member's directory is refused. It then takes no part in the cluster. */
    public boolean isRefused() {
        return state.refused();
    }

    /** The entry that this member's log must hold before it votes. */
    public LogPosition catchUpPosition() {
        return state.catchUp();
    }

    /** Notes that {@code peer} has accepted a hello of this member. */
    public void onAcceptedBy(ServerId peer) {
        acceptedBy.add(peer);
    }

    /** Whether {@code peer} has accepted a hello of this member since its start. */
    public boolean isAcceptedBy(ServerId peer) {
        return acceptedBy.contains(peer);
    }

    /**
     * Takes a peer's answer to this member's hello, and returns whether it changed the directory's
     * standing. {@link Ruling.Cause#OTHER_INCARNATION} changes nothing, because the peer may be
     * left over from an earlier cluster with the same settings.
     */
    public synchronized boolean onRuling(Ruling ruling) {
        switch (ruling) {
            case Ruling.Accepted ignored -> {}
            case Ruling.Deferred ignored -> {}
            case Ruling.Refused(var cause, long readmission, var byLeader) -> {
                if (readmission == state.readmission() && cause != Ruling.Cause.OTHER_INCARNATION) {
                    return markRefused();
                }
            }
            case Ruling.Readmitted(var readmission, var catchUp) -> {
                if (readmission.number() > state.readmission() && readmission.admits(claim())) {
                    // The new boot sets this directory apart from copies made while it was refused.
                    store(
                            state.asReadmitted(readmission.number(), catchUp)
                                    .withNextBoot(random.getAsLong()));
                    return true;
                }
            }
        }
        return false;
    }

    /**
     * Whether the leader knows this member with another incarnation. The member cannot tell that
     * peer from a follower itself, because it does not hear a peer that refuses it.
     */
    public boolean mustStop(Ruling.Refused refusal) {
        return refusal.cause() == Ruling.Cause.OTHER_INCARNATION
                && refusal.byLeader()
                && refusal.readmission() == state.readmission();
    }

    /**
     * Records that this directory has lost data. It stays refused, also after a restart, until it
     * is re-admitted. Returns false if it was refused already.
     */
    public synchronized boolean markRefused() {
        if (state.refused()) {
            return false;
        }
        state = state.asRefused(); // even if the write fails
        store(state);
        return true;
    }

    /** The rules for this directory while it is empty. Internal to Jangada. */
    public FoundingGuard founding() {
        return founding;
    }

    /** Whether this directory has neither a log nor a re-admission. */
    boolean isBlank() {
        return emptyLog && state.readmission() == 0;
    }

    SortedMap<ServerId, Objection> objections() {
        return state.objections();
    }

    synchronized void recordObjection(ServerId peer, Objection objection) {
        SortedMap<ServerId, Objection> next = new TreeMap<>(state.objections());
        if (isBlank()
                && next.put(peer, objection) != objection
                && next.size() <= BootState.OBJECTIONS_MAX) {
            state = state.withObjections(next); // even if the write fails
            store(state);
        }
    }

    /** Refuses this directory, whose log is that of a cluster that {@code peer} already has. */
    synchronized void revokeFounding(ServerId peer, Objection objection) {
        if (!state.refused()) {
            state = state.withObjections(new TreeMap<>(Map.of(peer, objection)));
            markRefused();
        }
    }

    boolean isNewCluster() {
        return state.newCluster();
    }

    synchronized void endNewCluster() {
        if (state.newCluster()) {
            state = state.withNewCluster(false); // even if the write fails
            store(state);
        }
    }

    synchronized void withdrawObjection(ServerId peer) {
        SortedMap<ServerId, Objection> next = new TreeMap<>(state.objections());
        if (next.remove(peer) != null) {
            store(state.withObjections(next));
        }
    }

    private void store(BootState next) {
        try {
            file.write(next.encode());
        } catch (IOException failure) {
            UncheckedIOException fatal =
                    new UncheckedIOException(
                            BootFile.FILE + " cannot be written: " + failure.getMessage(), failure);
            diskFailure = fatal;
            throw fatal;
        }
        state = next;
    }

    /** The failure of a write, after which the member stops; null if there was none. */
    public @Nullable UncheckedIOException diskFailure() {
        return diskFailure;
    }

    // The peers' directories.

    /**
     * Answers a peer's hello. An accepted boot is durable on return.
     *
     * @param knownIncarnation the peer's incarnation as recorded elsewhere, or 0; it counts until
     *     this guard has accepted the peer once
     * @param verified whether the caller is known to be that member; otherwise nothing is recorded
     */
    public synchronized Ruling judge(
            ServerId peer, BootClaim claim, long knownIncarnation, boolean verified) {
        Ruling ruling = decide(peer, claim, knownIncarnation, verified);
        if (verified && ruling instanceof Ruling.Accepted) {
            PeerBoot boot = PeerBoot.of(claim);
            boolean newCluster = founding.observeHello(peer, claim, state);
            if (!boot.equals(state.peers().get(peer)) || newCluster != state.newCluster()) {
                store(state.withPeer(peer, boot).withNewCluster(newCluster));
            }
            if (founding.hasBegun() && !claim.emptyLog() && !emptyLog) {
                recordPartner(peer); // Two followers exchange no entries.
            }
            clones.onAccepted(peer, claim.history());
            refusedPeers.remove(peer);
        } else if (verified
                && ruling instanceof Ruling.Refused(var cause, var readmission, var byLeader)) {
            refusedPeers.put(
                    peer, new RefusedDirectory(claim, cause == Ruling.Cause.OTHER_INCARNATION));
        }
        return ruling;
    }

    private synchronized void recordPartner(ServerId peer) {
        if (isNewPartner(peer)) {
            store(state.withPartner(peer));
        }
    }

    private boolean isNewPartner(ServerId peer) {
        BootState now = state;
        return !now.partners().contains(peer)
                && now.peers().containsKey(peer)
                && isAcceptedBy(peer);
    }

    /**
     * The incarnations of the peers that have shared a log with this member and were never
     * re-admitted. A hello shows them. Internal to Jangada.
     */
    public SortedMap<ServerId, Long> partners() {
        BootState now = state;
        SortedMap<ServerId, Long> incarnations = new TreeMap<>();
        now.peers()
                .forEach((peer, known) -> {
                    if (known.readmission() == 0 && now.partners().contains(peer)) {
                        incarnations.put(peer, known.incarnation());
                    }
                });
        return incarnations;
    }

    /**
     * Whether a peer that calls for the first time has a log from another founding of this cluster:
     * the two have shared their logs with different directories of a third member. The transport
     * refuses such a peer without calling {@link #judge}. Internal to Jangada.
     *
     * @param theirs the peer's {@link #partners}
     */
    public boolean hasOtherHistory(ServerId peer, Map<ServerId, Long> theirs) {
        return !state.peers().containsKey(peer)
                && partners().entrySet().stream()
                        .anyMatch(own ->
                                !own.getValue()
                                        .equals(theirs.getOrDefault(own.getKey(), own.getValue())));
    }

    private Ruling decide(ServerId peer, BootClaim claim, long knownIncarnation, boolean verified) {
        if (claim.readmission() < readmissionInEffect(peer)) {
            return decideOutdated(peer, claim);
        }
        PeerBoot known = state.peers().get(peer);
        // A higher number is believed, or a member that missed the change could refuse its leader.
        boolean readmitted = claim.readmission() > acceptedReadmission(peer);
        long incarnation = known == null ? knownIncarnation : known.incarnation();
        boolean otherIncarnation = incarnation != 0 && incarnation != claim.incarnation();
        if (!readmitted && otherIncarnation) {
            return refuse(Ruling.Cause.OTHER_INCARNATION, claim);
        }
        // The number may be from an earlier cluster. If it is from this one, the leader sends the
        // change, or is outdated and this voter soon loses it.
        if (otherIncarnation
                && voter
                && leaderKnown
                && claim.readmission() > readmissionInEffect(peer)) {
            return new Ruling.Deferred(
                    "this member has another data directory, with a re-admission that the cluster"
                            + " does not know; if it is from an earlier cluster, empty it");
        }
        if (!readmitted && known != null && claim.history().contradicts(known.boot())) {
            return refuse(Ruling.Cause.ROLLED_BACK, claim);
        }
        if (claim.refused()) {
            return refuse(Ruling.Cause.ALREADY_REFUSED, claim);
        }
        Boot boot = claim.history().latest();
        if (!readmitted && isOtherBootConnected(peer, boot, claim.readmission())) {
            return verified && clones.observeNewBoot(peer, boot, clock.getAsLong())
                    ? refuse(Ruling.Cause.CLONED, claim)
                    : new Ruling.Deferred("an earlier start of this member is still connected");
        }
        return ACCEPTED;
    }

    /** Rules on a directory that has not taken the member's latest re-admission. */
    private Ruling decideOutdated(ServerId peer, BootClaim claim) {
        Committed now = committed;
        Readmission readmission = now.all().get(peer);
        PeerBoot known = state.peers().get(peer);
        long number = readmissionInEffect(peer);
        if (known != null && known.readmission() == number) {
            boolean lateHello =
                    readmission != null
                            && readmission.admits(claim)
                            && isOtherBootConnected(peer, claim.history().latest(), number);
            return lateHello
                    ? new Ruling.Deferred("this member is connected as re-admitted")
                    : refuseReplaced(claim, known.incarnation());
        }
        if (readmission == null || readmission.number() < number) {
            return new Ruling.Deferred("this member's re-admission is not committed yet");
        }
        return readmission.admits(claim)
                ? new Ruling.Readmitted(readmission, now.position())
                : refuseReplaced(claim, readmission.incarnation());
    }

    private Ruling refuseReplaced(BootClaim claim, long incarnation) {
        boolean same = claim.incarnation() == incarnation;
        return refuse(same ? Ruling.Cause.REPLACED : Ruling.Cause.OTHER_INCARNATION, claim);
    }

    private Ruling refuse(Ruling.Cause cause, BootClaim claim) {
        return new Ruling.Refused(cause, claim.readmission(), leads);
    }

    private long acceptedReadmission(ServerId peer) {
        PeerBoot known = state.peers().get(peer);
        return known == null ? 0 : known.readmission();
    }

    /** The highest re-admission of {@code peer} that this member knows of, committed or not. */
    private long readmissionInEffect(ServerId peer) {
        long configured = Math.max(number(latest, peer), number(committed.all(), peer));
        return Math.max(configured, acceptedReadmission(peer));
    }

    private static long number(SortedMap<ServerId, Readmission> all, ServerId peer) {
        Readmission one = all.get(peer);
        return one == null ? 0 : one.number();
    }

    private boolean isOtherBootConnected(ServerId peer, Boot boot, long readmission) {
        return connections.stream()
                .anyMatch(each ->
                        each.peer.equals(peer)
                                && each.readmission >= readmission
                                && !each.boot.equals(boot));
    }

    /** Registers an inbound connection whose claim was accepted. Close it when it ends. */
    public Connection connect(ServerId peer, BootClaim claim) {
        Connection connection = new Connection(peer, claim);
        connections.add(connection);
        return connection;
    }

    /** An accepted inbound connection. The transport checks it before it delivers frames. */
    public final class Connection {
        private final ServerId peer;
        private final Boot boot;
        private final long readmission;

        private Connection(ServerId peer, BootClaim claim) {
            this.peer = peer;
            this.boot = claim.history().latest();
            this.readmission = claim.readmission();
        }

        /** Whether a re-admission has superseded the hello. The transport ends the connection. */
        public boolean isFenced() {
            return readmission < readmissionInEffect(peer);
        }

        /**
         * Whether the peer has accepted this member in turn. Until then the transport drops its
         * frames, which may be meant for another copy of this member's directory.
         */
        public boolean isMutual() {
            return acceptedBy.contains(peer);
        }

        /**
         * Whether the two members share entries for the first time with this message. The transport
         * then calls {@link #recordPartner} before it delivers the message. Internal to Jangada.
         */
        public boolean isFirstSharedEntry(Message message) {
            return (message instanceof Message.AppendEntries
                            || message instanceof Message.AppendAccepted)
                    && isNewPartner(peer)
                    && founding.allows(message);
        }

        /** Adds the peer to the {@link #partners}, and waits for the disk. Internal to Jangada. */
        public void recordPartner() {
            BootGuard.this.recordPartner(peer);
        }

        /** Unregisters the connection. */
        public void close() {
            connections.remove(this);
        }
    }

    /** The peers whose latest hello this member refused. */
    public SortedSet<ServerId> refusedPeers() {
        return new TreeSet<>(refusedPeers.keySet());
    }

    /** Prepares the re-admission of the directory that this member last refused for a peer. */
    public ReadmissionPlan planReadmission(ServerId peer) {
        RefusedDirectory refused = refusedPeers.get(peer);
        if (refused == null) { // The command line recognizes this text, and asks other members.
            return new ReadmissionPlan.Rejected(
                    ("member %s has not refused member %s; start that member on the data directory"
                                    + " that it is to keep, and try again once it is refused")
                            .formatted(identity.memberId(), peer));
        }
        BootClaim claim = refused.claim();
        Boot boot = claim.history().latest();
        if (isOtherBootConnected(peer, boot, readmissionInEffect(peer))) {
            return new ReadmissionPlan.Rejected(
                    "another copy of member %s is running and accepted; stop one of the two"
                            .formatted(peer));
        }
        if (!claim.hasCompatibleLog(refused.otherIncarnation())) {
            return new ReadmissionPlan.Rejected(
                    ("the log of member %s may come from another cluster; empty its data directory,"
                                    + " start it with --initial-cluster-state existing and all"
                                    + " members in --initial-cluster, and try again")
                            .formatted(peer));
        }
        Readmission configured = latest.get(peer);
        if (configured != null
                && configured.number() > Math.max(claim.readmission(), acceptedReadmission(peer))
                && configured.admits(claim)) {
            return new ReadmissionPlan.Ready(configured); // The request is a repetition.
        }
        long number = Math.max(readmissionInEffect(peer), claim.readmission()) + 1;
        return new ReadmissionPlan.Ready(
                new Readmission(number, claim.incarnation(), boot, refused.otherIncarnation()));
    }

    // Called by the Raft thread.

    /** Takes the configuration in effect, before any message that depends on it is handled. */
    public void updateLatest(Members members) {
        latest = Readmissions.of(members);
        founding.updateLatest(members);
        voter = members.voters().contains(identity.memberId());
        soleVoter = !members.isJoint() && members.voters().equals(Set.of(identity.memberId()));
        if (!members.voters().isEmpty()) {
            refusedPeers.keySet().retainAll(members.all());
        }
    }

    /** Takes the configuration that is in effect at a committed entry. */
    public void updateCommitted(Members members, LogPosition position) {
        committed = new Committed(Readmissions.of(members), position);
    }

    /** Takes whether this member's log is empty, and whether it is the leader. */
    public void updateStatus(boolean emptyLog, boolean leads) {
        this.emptyLog = emptyLog;
        this.leads = leads;
        if (emptyLog) {
            founding.onEmptyLog();
        }
    }

    /** Takes whether this member leads or follows a leader. */
    public void updateLeaderKnown(boolean known) {
        leaderKnown = known;
    }
}
