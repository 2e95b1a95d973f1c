package io.jangada.transport.internal.handshake;

import io.jangada.node.boot.BootClaim;
import io.jangada.node.boot.BootGuard;
import io.jangada.node.boot.FoundingGuard;
import io.jangada.node.boot.Ruling;
import io.jangada.node.internal.advice.Advice;
import io.jangada.node.internal.advice.GuardWording;
import io.jangada.node.internal.advice.Wording;
import io.jangada.raft.ServerId;
import io.jangada.transport.Address;
import io.jangada.transport.internal.codec.Headers;
import io.jangada.transport.internal.codec.PeerProtocol;

import org.jspecify.annotations.Nullable;

import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.function.Predicate;

/**
 * Tells the {@link FoundingGuard} how the hellos of the control connections were answered, and logs
 * its refusal and any sign of a second history. It does nothing without a guard. Thread-safe.
 */
public final class FoundingExchange {
    /** How long a founder keeps trying another founder that it cannot reach. */
    public static final Duration FOUNDER_WAIT = Duration.ofSeconds(3);

    private static final Duration ERROR_INTERVAL = Duration.ofSeconds(10);

    /** Whether the refusing member has log entries or a snapshot: "yes" or "no". */
    private static final String HAS_DATA_TRAILER = "jangada-has-data";

    private final @Nullable BootGuard guard;
    private final PeerDirectory peers;
    private final RateLimitedLog errors =
            new RateLimitedLog(
                    System.getLogger(FoundingExchange.class.getName()),
                    Level.ERROR,
                    ERROR_INTERVAL);

    /**
     * The peers from whose address the latest hello showed an empty log. It stands in for the
     * trailer, which release 0.5.0 does not send.
     */
    private final Set<ServerId> calledWithoutData = new ConcurrentSkipListSet<>();

    private volatile boolean refusalLogged;

    FoundingExchange(@Nullable BootGuard guard, PeerDirectory peers) {
        this.guard = guard;
        this.peers = peers;
    }

    public void begin() {
        if (guard != null) {
            guard.founding().begin(peers.configuredIds(), FOUNDER_WAIT.toNanos());
            if (!hasEmptyLog() || peers.configuredIds().isEmpty()) {
                logRefusal(guard.founding()); // No re-admission can be waiting for this directory.
            }
        }
    }

    /** Whether this member has yet to receive its first entry. */
    public boolean hasEmptyLog() {
        return guard != null && guard.claim().emptyLog();
    }

    /** Completes the trailers with which this member refuses a hello. */
    public void addTo(Headers trailers) {
        if (guard != null) {
            trailers.put(HAS_DATA_TRAILER, hasEmptyLog() ? "no" : "yes");
        }
    }

    /**
     * Takes a hello that was meant for another cluster or member.
     *
     * @param certified whether the caller's certificate, if one is required, covers such addresses
     */
    void onMismatchedHello(HelloHeader hello, Predicate<List<Address>> certified) {
        List<Address> advertised = PeerProtocol.parseUrls(hello.peerUrls());
        if (guard != null
                && guard.founding().isSoleFounder()
                && showsData(hello)
                && certified.test(advertised)) {
            ServerId caller = new ServerId(hello.from());
            guard.founding().onCalledByOtherCluster(caller);
            logRefusal(guard.founding());
            logTwoHistories(caller, advertised);
        }
        if (!hasEmptyLog()) {
            return;
        }
        for (ServerId peer : peers.configuredIds()) {
            List<Address> configured = peers.configuredAddresses(peer);
            if (!Collections.disjoint(configured, advertised) && certified.test(configured)) {
                HelloHeader.Boots boots = hello.boots();
                if (boots != null && boots.emptyLog()) {
                    calledWithoutData.add(peer);
                } else {
                    calledWithoutData.remove(peer);
                }
            }
        }
    }

    /** Release 0.4.0 sends no boots, but an index that it knows to be committed. */
    private static boolean showsData(HelloHeader hello) {
        HelloHeader.Boots boots = hello.boots();
        return HelloVersions.hasKnownProtocol(hello)
                && hello.from() != 0
                && hello.incarnation() != 0
                && (boots == null ? hello.belongs() > 1 : !boots.emptyLog() && !boots.refused());
    }

    /** Takes the hello of a verified member of this cluster. */
    void onHello(ServerId peer, @Nullable BootClaim claim) {
        if (guard != null && claim != null && !claim.emptyLog()) {
            guard.founding().onCalledWithData(peer);
        }
    }

    public void onAccepted(ServerId peer) {
        if (guard != null) {
            guard.founding().onAccepted(peer);
        }
    }

    public void onUnreachable(ServerId peer, long attemptNanos) {
        if (guard != null) {
            guard.founding().onUnreachable(peer, attemptNanos);
            logStoredRefusal(guard.founding());
        }
    }

    /** Takes the refusal of this member's hello. A peer has data unless it shows otherwise. */
    public void onRefused(ServerId peer, String description, Headers trailers) {
        if (guard == null) {
            return;
        }
        FoundingGuard founding = guard.founding();
        String stated = trailers.text(HAS_DATA_TRAILER);
        boolean hasData = stated == null ? !calledWithoutData.contains(peer) : !stated.equals("no");
        boolean otherDirectory = HandshakeErrors.isOtherIncarnation(description);
        boolean otherCluster = HandshakeErrors.isOtherCluster(description);
        boolean removed = trailers.get(HelloExchange.REMOVED_TRAILER) != null;
        if (otherDirectory) {
            founding.onKnownWithOtherDirectory(peer);
        } else if (otherCluster) {
            founding.onOtherCluster(peer, hasData);
        } else if (removed) {
            founding.onRemoved(peer);
        } else {
            founding.onRefused(peer, hasData);
        }
        if (otherDirectory || otherCluster || removed) {
            logRefusal(founding);
        } else if (!(BootExchange.rulingOf(trailers) instanceof Ruling.Readmitted)) {
            logStoredRefusal(founding);
        }
        if (hasData
                && (otherDirectory
                        || otherCluster
                        || HandshakeErrors.isOtherHistory(description))) {
            onOtherHistory(peer);
        }
    }

    /** Takes a refusal from an address that this member's configuration does not list. */
    public void onRefusedByUnlistedPeer(ServerId peer, String description) {
        if (guard != null && HandshakeErrors.isOtherIncarnation(description)) {
            guard.founding().onKnownByUnlistedPeer(peer);
            logRefusal(guard.founding());
            onOtherHistory(peer);
        }
    }

    /** Reports that the data at the address of {@code peer} does not stem from this member's. */
    void onOtherHistory(ServerId peer) {
        if (guard != null && !hasEmptyLog()) {
            logTwoHistories(peer, peers.all().getOrDefault(peer, List.of()));
        }
    }

    /** The member may have been re-admitted since an earlier start, so the peers answer first. */
    private void logStoredRefusal(FoundingGuard founding) {
        if (!refusalLogged && founding.hasWaited()) {
            logRefusal(founding);
        }
    }

    private void logRefusal(FoundingGuard founding) {
        String reason = founding.describe();
        if (reason != null && founding.isRefused()) {
            refusalLogged = true;
            logError(reason);
        }
    }

    private void logTwoHistories(ServerId peer, List<Address> addresses) {
        Wording wording = GuardWording.of(guard);
        logError(new Advice(wording).twoHistories(wording.id(peer) + " at " + addresses));
    }

    private void logError(String advice) {
        errors.warn(peers.logPrefix() + advice);
    }
}
