package io.jangada.simtools.standby;

import io.jangada.kv.KeyValue;
import io.jangada.kv.Refusal;
import io.jangada.kv.Result;
import io.jangada.raft.Bytes;
import io.jangada.standby.state.Fence;
import io.jangada.standby.state.StandbyCodec;
import io.jangada.standby.state.StandbyCommand;
import io.jangada.standby.state.StandbyState;
import io.jangada.standby.state.StandbyState.Phase;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Follows what each cluster has committed, as its first member applies it. Checks SW1 to SW4 and
 * SW6.
 */
final class PairOracle {
    /** What one cluster has committed. */
    static final class Committed {
        StandbyState state = StandbyState.NONE;
        Contents contents = Contents.EMPTY;
        private long index;

        /** Whether the other cluster was forced since this one began its planned promotion. */
        private boolean isOvertaken;

        boolean takesWrites() {
            return !state.isReadOnly() && contents.histories().current() != null;
        }
    }

    private final ClusterPair pair;
    private final List<Committed> committed = List.of(new Committed(), new Committed());
    private final Map<Long, List<KeyValue>> keysByRevision = new TreeMap<>();

    /** The revisions of the acknowledged puts. */
    final List<Long> acknowledged = new ArrayList<>();

    /** What the operator has saved before a rejoin. */
    final List<Contents> saved = new ArrayList<>();

    /** What planned promotions have taken over. */
    private final List<Contents> handedOver = new ArrayList<>();

    /** Whether a forced promotion lets both clusters take writes. */
    private boolean isSplit;

    /**
     * Whether each cluster has been told to follow the other, so that either may stop following.
     */
    private boolean hadTwoStandbys;

    PairOracle(ClusterPair pair) {
        this.pair = pair;
    }

    Committed of(PairedCluster cluster) {
        return committed.get(pair.clusters.indexOf(cluster));
    }

    void onApplied(
            PairedCluster cluster, StandbyMember member, long index, Bytes command, Result result) {
        Committed own = of(cluster);
        if (index <= own.index) {
            return;
        }
        StandbyState stateBefore = own.state;
        Contents before = own.contents;
        own.index = index;
        own.state = member.machine.state();
        own.contents = Contents.of(member.database);
        if (!StandbyCodec.matches(command)) {
            cluster.require(
                    !stateBefore.isReadOnly()
                            || (result instanceof Refusal && before.equals(own.contents)),
                    "SW2",
                    "%s is read-only, and has taken a write at index %d",
                    cluster,
                    index);
        } else if (!(result instanceof Refusal)) {
            onCommand(cluster, StandbyCodec.decode(command).command(), stateBefore, before);
        }
        List<KeyValue> known =
                keysByRevision.putIfAbsent(own.contents.revision(), own.contents.keys());
        cluster.require(
                known == null || known.equals(own.contents.keys()),
                "SW4",
                "%s has %s, but that revision had %s",
                cluster,
                own.contents,
                known);
        cluster.require(
                isSplit || !committed.stream().allMatch(Committed::takesWrites),
                "SW2",
                "both clusters take writes, although neither was forced");
        hadTwoStandbys |= committed.stream().allMatch(each -> each.state.isStandby());
        cluster.require(
                hadTwoStandbys || own.state.phase() != Phase.STOPPED,
                "SW7",
                "%s has stopped following: %s",
                cluster,
                own.state.stopReason());
    }

    private void onCommand(
            PairedCluster cluster,
            StandbyCommand command,
            StandbyState stateBefore,
            Contents before) {
        Committed own = of(cluster);
        Committed other = of(cluster.other());
        switch (command) {
            case StandbyCommand.BeginAttempt ignored -> own.isOvertaken = false;
            case StandbyCommand.GiveUpAttempt ignored -> pair.run.count("attempt given up");
            case StandbyCommand.LiftFence ignored -> pair.run.count("fence lifted");
            case StandbyCommand.RaiseFence(Fence fence) ->
                    pair.run.count(
                            other.state.attempt().hasGivenUp(fence.id())
                                    ? "fence raised after its attempt"
                                    : "fence raised");
            case StandbyCommand.TakeOver takeOver when takeOver.isForced() -> {
                pair.run.count("forced promotion");
                isSplit = true;
                other.isOvertaken = true;
            }
            case StandbyCommand.TakeOver ignored -> onPlannedPromotion(cluster, before);
            case StandbyCommand.Follow follow -> onRejoin(cluster, follow, stateBefore, before);
            case StandbyCommand.InstallCopy ignored -> checkAcknowledged();
            default -> {
                return;
            }
        }
        cluster.world.trace("! commits", command, "at revision", before.revision());
    }

    private void onPlannedPromotion(PairedCluster cluster, Contents taken) {
        Committed own = of(cluster);
        Committed source = of(cluster.other());
        pair.run.count(own.state.attempt().isSwitchover() ? "switchover" : "planned promotion");
        cluster.require(
                !cluster.requests.isEmpty(),
                "SW6",
                "%s is promoted, although each request was refused or cancelled",
                cluster);
        cluster.requests.removeIf(SimCluster.Request::hasEnded);
        handedOver.add(taken);
        if (!own.isOvertaken) {
            isSplit = false;
            cluster.require(
                    taken.equals(source.contents),
                    "SW1",
                    "%s is promoted with %s, but its source has %s",
                    cluster,
                    taken,
                    source.contents);
        }
    }

    private void onRejoin(
            PairedCluster cluster,
            StandbyCommand.Follow follow,
            StandbyState stateBefore,
            Contents before) {
        pair.run.count(follow.keepsStore() ? "rejoin without a copy" : "rejoin with a copy");
        isSplit = false;
        cluster.require(
                stateBefore.isStandby() || saved.contains(before) || handedOver.contains(before),
                "SW3",
                "%s gives up %s, which the operator has not saved",
                cluster,
                before);
    }

    /** Each acknowledged put must be in a cluster, or in what the operator has saved. */
    void checkAcknowledged() {
        List<Contents> kept = new ArrayList<>(saved);
        committed.forEach(each -> kept.add(each.contents));
        for (long revision : acknowledged) {
            pair.clusters
                    .getFirst()
                    .require(
                            kept.stream().anyMatch(each -> each.includes(revision)),
                            "SW3",
                            "the acknowledged revision %d is lost",
                            revision);
        }
    }
}
