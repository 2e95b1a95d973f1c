package io.jangada.node.internal.codec;

import io.jangada.node.internal.advice.Wording;
import io.jangada.raft.Members;
import io.jangada.raft.ServerId;

import org.jspecify.annotations.Nullable;

import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

/**
 * The codecs that the peers last advertised, which limit what this member proposes. Thread-safe.
 */
public final class PeerCodecs {
    /** With this many entries, those of servers that are no members are dropped. */
    private static final int ENTRIES_MAX = 256;

    private final ServerId self;
    private final CodecSupport own;
    private final Supplier<Members> members;
    private final Map<ServerId, CodecSupport> advertised = new ConcurrentHashMap<>();

    /** The names of the codecs for which peers were last refused. */
    private final Map<ServerId, String> conflicts = new ConcurrentSkipListMap<>();

    /** The highest version that this member has proposed. */
    private final AtomicInteger admitted = new AtomicInteger(1);

    private volatile boolean expectsAdvertisements;

    public PeerCodecs(ServerId self, CodecSupport own, Supplier<Members> members) {
        this.self = self;
        this.own = own;
        this.members = members;
    }

    public CodecSupport own() {
        return own;
    }

    /** Called at the start of a transport that reports the peers' codecs. */
    public void expectAdvertisements() {
        expectsAdvertisements = true;
    }

    public void onAdvertised(ServerId peer, CodecSupport support) {
        if (advertised.size() >= ENTRIES_MAX) {
            advertised.keySet().retainAll(members.get().all());
        }
        advertised.put(peer, support);
        conflicts.remove(peer);
    }

    public void onConflict(ServerId peer, CodecSupport support) {
        if (conflicts.size() >= ENTRIES_MAX) {
            conflicts.keySet().retainAll(members.get().all());
        }
        conflicts.put(peer, support.name());
    }

    /** Names a member that is refused for its codec, or returns null. */
    public @Nullable String describeConflict(Wording wording) {
        Set<ServerId> current = members.get().all(); // Empty while this member joins.
        for (Map.Entry<ServerId, String> peer : conflicts.entrySet()) {
            if (current.isEmpty() || current.contains(peer.getKey())) {
                return "this member has the command codec \"%s\", but member %s has \"%s\""
                        .formatted(own.name(), wording.id(peer.getKey()), peer.getValue());
            }
        }
        return null;
    }

    /** Returns null for a member that has not connected since the start. */
    public @Nullable CodecSupport of(ServerId member) {
        return member.equals(self) ? own : advertised.get(member);
    }

    /**
     * Returns whether a command of this version may be proposed, which is while most voters are
     * known to read it. A member that is known not to read it prevents only the first such command,
     * or one downgraded member would hold up the others.
     *
     * @throws IllegalArgumentException if such a member prevents the command
     */
    public boolean admit(int version) {
        if (version == 1 || !expectsAdvertisements) {
            return true;
        }
        Members current = members.get();
        ServerId older = findOlder(current, version);
        boolean admittedBefore = version <= admitted.get();
        if (older == null && admittedBefore) {
            return true;
        }
        boolean majority =
                isMajority(current.voters(), version)
                        && (!current.isJoint() || isMajority(current.outgoing(), version));
        if (older != null && !(admittedBefore && majority)) {
            throw new IllegalArgumentException(
                    ("the command needs version %d of the codec \"%s\", but member %d has"
                                    + " version %d; upgrade or remove that member first")
                            .formatted(version, own.name(), older.value(), versionOf(older)));
        }
        if (majority) {
            admitted.accumulateAndGet(version, Math::max);
        }
        return majority;
    }

    /** Returns 0 if it is unknown. */
    private int versionOf(ServerId member) {
        CodecSupport support = of(member);
        return support == null ? 0 : support.version();
    }

    private @Nullable ServerId findOlder(Members current, int version) {
        for (ServerId member : current.all()) {
            int known = versionOf(member);
            if (known != 0 && known < version) {
                return member;
            }
        }
        return null;
    }

    private boolean isMajority(Set<ServerId> voters, int version) {
        return voters.stream().filter(voter -> versionOf(voter) >= version).count()
                > voters.size() / 2;
    }

    /** Whether a member is known to have no result codec, so that a session would stop it. */
    public boolean isResultCodecMissing() {
        return members.get().all().stream()
                .anyMatch(member -> !advertised.getOrDefault(member, own).sessions());
    }
}
