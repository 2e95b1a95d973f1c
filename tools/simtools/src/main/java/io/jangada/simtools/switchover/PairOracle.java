package io.jangada.simtools.switchover;

import io.jangada.kv.KeyValue;
import io.jangada.kv.Refusal;
import io.jangada.kv.Result;
import io.jangada.raft.Bytes;
import io.jangada.standby.follow.PromotionMode;
import io.jangada.standby.source.StandbyException;
import io.jangada.standby.source.StandbyException.Kind;
import io.jangada.standby.state.Fence;
import io.jangada.standby.state.StandbyCodec;
import io.jangada.standby.state.StandbyCommand;
import io.jangada.standby.state.StandbyState;
import io.jangada.standby.state.StandbyState.Phase;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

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

        /** The planned promotions that were neither refused nor cancelled. */
        private final List<Request> requests = new ArrayList<>();

        boolean takesWrites() {
            return !state.isReadOnly() && contents.histories().current() != null;
        }
    }

    private record Request(PairedMember member, CompletableFuture<Void> response) {
        boolean hasEnded() {
            return response.isDone() || !member.isRunning();
        }
    }

    private final ClusterPair pair;
    private final List<Committed> committed = List.of(new Committed(), new Committed());
    private final Map<Long, List<KeyValue>> keysByRevision = new TreeMap<>();
    private final List<Long> acknowledged = new ArrayList<>();
    private final List<Contents> saved = new ArrayList<>();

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

    /** Only records a violation, because a member would catch what its own turn throws. */
    void require(boolean condition, String rule, Supplier<String> otherwise) {
        if (!condition) {
            pair.clusters.getFirst().world.report(rule, otherwise.get());
        }
    }

    void onAcknowledged(long revision) {
        acknowledged.add(revision);
    }

    int acknowledgedCount() {
        return acknowledged.size();
    }

    void onSaved(Contents contents) {
        saved.add(contents);
    }

    void onPromotionRequested(
            PairedMember member, PromotionMode mode, CompletableFuture<Void> response) {
        Committed own = of(member.cluster);
        Request request = new Request(member, response);
        if (mode != PromotionMode.FORCED) {
            own.requests.add(request);
        }
        var _ =
                response.exceptionally(thrown -> {
                    if (StandbyException.of(thrown).kind() == Kind.REFUSED) {
                        pair.run.count("refused promotion");
                        own.requests.remove(request);
                    }
                    return null;
                });
    }

    /** A cancellation answers for the requests that had ended before it was sent. */
    void onCancellationRequested(PairedCluster cluster, CompletableFuture<Void> response) {
        List<Request> requests = of(cluster).requests;
        List<Request> ended = requests.stream().filter(Request::hasEnded).toList();
        var _ = response.thenRun(() -> requests.removeAll(ended));
    }

    void onApplied(PairedMember member, long index, Bytes command, Result result) {
        PairedCluster cluster = member.cluster;
        Committed own = of(cluster);
        if (index <= own.index) {
            return;
        }
        StandbyState stateBefore = own.state;
        Contents before = own.contents;
        own.index = index;
        own.state = member.machine.state();
        own.contents = Contents.of(member.machine);
        if (!StandbyCodec.matches(command)) {
            require(
                    !stateBefore.isReadOnly()
                            || (result instanceof Refusal && before.equals(own.contents)),
                    "SW2",
                    () -> cluster + " is read-only, and has taken a write at index " + index);
        } else if (!(result instanceof Refusal)) {
            onCommand(cluster, StandbyCodec.decode(command).command(), stateBefore, before);
        }
        List<KeyValue> known =
                keysByRevision.putIfAbsent(own.contents.revision(), own.contents.keys());
        require(
                known == null || known.equals(own.contents.keys()),
                "SW4",
                () ->
                        "%s has %s, but that revision had %s"
                                .formatted(cluster, own.contents, known));
        require(
                isSplit || !committed.stream().allMatch(Committed::takesWrites),
                "SW2",
                () -> "both clusters take writes, although neither was forced");
        hadTwoStandbys |= committed.stream().allMatch(each -> each.state.isStandby());
        require(
                hadTwoStandbys || own.state.phase() != Phase.STOPPED,
                "SW7",
                () -> cluster + " has stopped following: " + own.state.stopReason());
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
        require(
                !own.requests.isEmpty(),
                "SW6",
                () -> cluster + " is promoted, although each request was refused or cancelled");
        own.requests.removeIf(Request::hasEnded);
        handedOver.add(taken);
        if (!own.isOvertaken) {
            isSplit = false;
            require(
                    taken.equals(source.contents),
                    "SW1",
                    () ->
                            "%s is promoted with %s, but its source has %s"
                                    .formatted(cluster, taken, source.contents));
        }
    }

    private void onRejoin(
            PairedCluster cluster,
            StandbyCommand.Follow follow,
            StandbyState stateBefore,
            Contents before) {
        pair.run.count(follow.keepsStore() ? "rejoin without a copy" : "rejoin with a copy");
        isSplit = false;
        require(
                stateBefore.isStandby() || saved.contains(before) || handedOver.contains(before),
                "SW3",
                () ->
                        "%s gives up %s, which the operator has not saved"
                                .formatted(cluster, before));
    }

    /** Each acknowledged put must be in a cluster, or in what the operator has saved. */
    void checkAcknowledged() {
        List<Contents> kept = new ArrayList<>(saved);
        committed.forEach(each -> kept.add(each.contents));
        for (long revision : acknowledged) {
            require(
                    kept.stream().anyMatch(each -> each.includes(revision)),
                    "SW3",
                    () -> "the acknowledged revision " + revision + " is lost");
        }
    }
}
