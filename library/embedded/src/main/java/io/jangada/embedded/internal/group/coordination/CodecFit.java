package io.jangada.embedded.internal.group.coordination;

import io.jangada.embedded.internal.PeerUrls;
import io.jangada.embedded.internal.member.RunningMember;
import io.jangada.node.internal.codec.CodecSupport;
import io.jangada.raft.Members;
import io.jangada.raft.ServerId;

import java.util.List;

/** Decides whether a host's state machine can read all that a group may hold. */
final class CodecFit {
    private CodecFit() {}

    /**
     * Throws unless a replica with the codecs {@code target} may join.
     *
     * @param replica a running one, on the host {@code self}
     */
    static void require(
            long group, RunningMember<?> replica, String self, String to, CodecSupport target) {
        RunningMember<?> member = replica;
        CodecSupport own = member.codecs().own();
        GroupCoordinator.requireOneCodec(
                group, List.of(self, to), List.of(own.name(), target.name()));
        int version = usableVersion(member, to);
        if (target.version() < version) {
            throw GroupCoordinator.invalid(
                    group,
                    "may hold commands of version %d of the codec \"%s\", but host %s has version %d; upgrade that host first"
                            .formatted(
                                    version, own.name(), PeerUrls.toAddress(to), target.version()));
        }
        if (!target.sessions() && replica.node().sessionStats().sessions() > 0) {
            throw GroupCoordinator.invalid(
                    group,
                    "has open sessions, but the state machine on host %s has no result codec; upgrade that host first"
                            .formatted(PeerUrls.toAddress(to)));
        }
    }

    /** A running voter with an older codec shows that the group does not depend on a later one. */
    private static int usableVersion(RunningMember<?> member, String to) {
        Members members = member.node().members();
        ServerId onTarget = MovePlan.memberAt(members, to);
        int version = member.codecs().own().version();
        for (ServerId voter : members.voters()) {
            CodecSupport support = member.codecs().of(voter);
            if (support != null
                    && !voter.equals(onTarget)
                    && ReplicaHealth.isConnected(member, voter)) {
                version = Math.min(version, support.version());
            }
        }
        return version;
    }
}
