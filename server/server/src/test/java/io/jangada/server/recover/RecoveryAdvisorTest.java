package io.jangada.server.recover;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.database.ForkRequest;
import io.jangada.kv.Histories;
import io.jangada.kv.History;
import io.jangada.kv.History.Cause;
import io.jangada.raft.Members;
import io.jangada.raft.ServerId;
import io.jangada.server.recover.Advice.Way;
import io.jangada.server.recover.Copy.Kind;
import io.jangada.server.recover.Copy.State;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.TreeSet;

final class RecoveryAdvisorTest {
    private static final Members THREE = Members.of(id("a"), id("b"), id("c"));
    private static final Histories FIRST = founded(1);
    private static final Histories FORKED_AT_5 =
            FIRST.with(new History(2, 1, 2, 5, 1000, Cause.FORCED, 0));

    @Test
    void forcesTheHighestTermAndNotTheLongestLog() {
        Members five = Members.of(id("a"), id("b"), id("c"), id("d"), id("e"));
        Copy longer = in(five, directory("a", 2, 12));
        Copy newer = in(five, directory("b", 3, 9));
        assertAdvice(Way.FORCE, newer, longer, newer);
        assertThat(report(longer, newer))
                .contains("3 revisions that a has, up to 12", "not seen  c, d, e.");
    }

    @Test
    void waitsIfRunningAndStoppedMembersAreAMajority() {
        Copy stopped = directory("b", 2, 9);
        assertAdvice(
                Way.WAIT, stopped, endpoint("a", State.NO_LEADER, 7), stopped, backup(FIRST, 4));
        assertThat(report(directory("a", 2, 7), stopped)).contains("loses     nothing");
    }

    @Test
    void countsTwoCopiesOfOneMemberOnce() {
        Copy newer = directory("a", 2, 9);
        assertAdvice(Way.FORCE, newer, directory("a", 2, 7), newer);
    }

    @Test
    void needsBothMajoritiesOfAJointConfiguration() {
        Members joint =
                new Members(
                        THREE.voters(),
                        Members.of(id("c"), id("d"), id("e")).voters(),
                        new TreeSet<>());
        Copy newer = in(joint, directory("a", 2, 9));
        assertAdvice(Way.FORCE, newer, newer, in(joint, directory("b", 2, 8)));
    }

    @Test
    void replacesNothingWhileAMemberHasALeader() {
        Copy serving = endpoint("a", State.HAS_LEADER, 7);
        Copy stopped = directory("b", 2, 9);
        assertAdvice(Way.NOTHING, serving, serving, stopped, backup(FIRST, 11));
        assertThat(RecoveryAdvisor.advise(List.of(serving, stopped), stopped).way())
                .isEqualTo(Way.STOP);
    }

    @Test
    void replacesNothingWhileAMemberMayRun() {
        Copy survivor = directory("a", 2, 9);
        assertAdvice(
                Way.FORCE, survivor, survivor, Copy.unread("b", Kind.ENDPOINT, State.SILENT, ""));
        for (State state : List.of(State.NO_STATUS, State.IN_USE)) {
            Copy unknown = Copy.unread("b", Kind.ENDPOINT, state, "");
            assertAdvice(state == State.IN_USE ? Way.STOP : Way.UNDECIDED, null, survivor, unknown);
            assertThat(
                            RecoveryAdvisor.advise(List.of(survivor, unknown), survivor)
                                    .way()
                                    .changesData())
                    .isFalse();
        }
        assertAdvice(Way.STOP, null, endpoint("a", State.NO_LEADER, 7), backup(FIRST, 9));
    }

    @Test
    void restoresOnlyABackupThatIsNewerThanTheSurvivor() {
        Copy survivor = directory("a", 2, 9);
        Copy newer = backup(FIRST, 10);
        assertAdvice(Way.FORCE, survivor, survivor, backup(FIRST, 9));
        assertAdvice(Way.RESTORE, newer, survivor, newer, backup(FIRST, 3));
    }

    @Test
    void restoresABackupThatShowsARolledBackMajority() {
        Copy newer = backup(FIRST, 10);
        assertAdvice(Way.RESTORE, newer, directory("a", 2, 9), directory("b", 2, 9), newer);
    }

    @Test
    void repairsASoleMemberUnlessABackupHasAsMuch() {
        Copy damaged = as(State.DAMAGED, in(Members.of(id("a")), directory("a", 2, 9)));
        Copy equal = backup(FIRST, 9);
        assertAdvice(Way.REPAIR, damaged, damaged, backup(FIRST, 8));
        assertAdvice(Way.RESTORE, equal, damaged, equal);
    }

    @Test
    void waitsOnlyIfOneOfTheMajorityHasAnIntactStore() {
        Copy sound = directory("a", 2, 9);
        Copy voting =
                new Copy(
                        "b",
                        Kind.DIRECTORY,
                        State.UNUSABLE,
                        "",
                        null,
                        directory("b", 0, 0).member());
        assertAdvice(Way.WAIT, sound, sound, voting);
        Copy damaged =
                new Copy("a", Kind.DIRECTORY, State.DAMAGED, "", sound.contents(), sound.member());
        assertAdvice(Way.FORCE, damaged, damaged, voting);
    }

    @Test
    void passesOverADisputedStore() {
        Copy trusted = directory("a", 2, 7);
        assertAdvice(Way.FORCE, trusted, trusted, as(State.DISPUTED, directory("b", 2, 9)));
    }

    @Test
    void leavesUnrelatedAndSiblingHistoriesToTheOperator() {
        Copy real = directory("a", 2, 200);
        Copy second = of(1, founded(7), endpoint("b", State.HAS_LEADER, 6));
        Histories sibling = FIRST.with(new History(3, 1, 3, 5, 2000, Cause.RESTORED, 0));
        assertAdvice(Way.UNDECIDED, null, real, second);
        assertAdvice(Way.UNDECIDED, null, backup(FORKED_AT_5, 1001), backup(sibling, 2001));

        Copy stranger = backup(founded(7), 6);
        assertThat(RecoveryAdvisor.advise(List.of(real, stranger), stranger).way())
                .isEqualTo(Way.RESTORE);
    }

    @Test
    void noticesASecondFoundingInDataWithoutHistories() {
        Copy real = of(1, Histories.NONE, directory("a", 2, 200));
        assertAdvice(Way.UNDECIDED, null, real, of(1, Histories.NONE, directory("b", 5, 6)));
        assertAdvice(
                Way.UNDECIDED,
                null,
                real,
                of(1, Histories.NONE, endpoint("b", State.HAS_LEADER, 6)));
        assertAdvice(Way.UNDECIDED, null, real, directory("b", 5, 6));
        assertAdvice(Way.UNDECIDED, null, real, of(0, Histories.NONE, backup(FIRST, 100)));
        assertAdvice(Way.FORCE, real, real, backup(Histories.NONE, 100));
    }

    @Test
    void prefersADescendantUnlessItsAncestorWentOn() {
        Copy forked = backup(FORKED_AT_5, 1002);
        assertAdvice(Way.RESTORE, forked, directory("a", 9, 5), forked);
        assertAdvice(Way.UNDECIDED, null, directory("a", 9, 6), forked);
    }

    @Test
    void reportsWhatAServingHistoryHasLeftBehind() {
        Copy serving = of(2, FORKED_AT_5, endpoint("a", State.HAS_LEADER, 1002));
        assertAdvice(Way.NOTHING, serving, serving, directory("b", 2, 8));
        assertThat(report(serving, directory("b", 2, 8)))
                .contains("3 revisions that b has, up to 8");
        assertAdvice(Way.UNDECIDED, null, serving, endpoint("b", State.HAS_LEADER, 5));
    }

    @Test
    void doesNotCountAJumpAsALoss() {
        assertThat(Lineage.revisionsLost(backup(FORKED_AT_5, 1002), backup(FIRST, 4))).isEqualTo(3);
    }

    @Test
    void doesNotChooseBetweenAForcedMemberAndTheOldMajority() {
        Copy forced = of(2, FIRST, in(Members.of(id("a")), directory("a", 3, 9)));
        assertAdvice(Way.WAIT, forced, forced, directory("b", 2, 9));
        assertAdvice(Way.UNDECIDED, null, forced, directory("b", 2, 9), directory("c", 2, 9));
    }

    @Test
    void finishesARestoreInsteadOfForcingIt() {
        Copy restored = pending(Cause.RESTORED, of(2, FIRST, directory("c", 1, 8)));
        Copy backup = backup(FIRST, 8);
        assertAdvice(Way.FINISH, restored, restored, backup);
        assertThat(RecoveryAdvisor.advise(List.of(restored, backup), backup).way())
                .isEqualTo(Way.RESTORE);
        assertAdvice(
                Way.UNDECIDED,
                null,
                restored,
                pending(Cause.RESTORED, of(3, FIRST, directory("a", 1, 8))));
    }

    @Test
    void takesARecoveryAsFinishedOnceAnotherMemberHasForked() {
        Copy late = pending(Cause.RESTORED, directory("c", 1, 5));
        Copy forked = of(1, FORKED_AT_5, directory("a", 2, 1002));
        assertAdvice(Way.WAIT, forked, forked, late);
    }

    @Test
    void showsAForcedDirectoryAsForcedAndHidesItsTerm() {
        Copy forced =
                pending(Cause.FORCED, of(2, FIRST, in(Members.of(id("c")), directory("c", 3, 6))));
        Copy newer = directory("a", 2, 8);
        assertAdvice(Way.FINISH, forced, forced, newer);
        assertThat(String.join("\n", RecoveryReport.describe(forced)))
                .contains("forced from a survivor")
                .doesNotContain("term 3");
        assertThat(report(forced, newer)).contains("already forced", "2 revisions that a has");
        List<Copy> both = List.of(forced, newer);
        assertThat(RecoveryReport.describe(RecoveryAdvisor.advise(both, newer), both))
                .anyMatch(line -> line.matches(".*c is already forced.*Move it away."));
    }

    @Test
    void derivesOneTokenOnAllHostsAndAnotherForTheNextRecovery() {
        Copy backup = backup(FIRST, 5);
        assertThat(RestoreToken.of(backup, directory("a", 2, 4)))
                .isEqualTo(RestoreToken.of(backup, directory("b", 1, 3)))
                .isEqualTo(RestoreToken.of(backup, null))
                .isNotEqualTo(RestoreToken.of(backup(FIRST, 6), null));
        assertThat(RestoreToken.of(backup, of(2, FORKED_AT_5, directory("a", 2, 1002))))
                .isEqualTo(RestoreToken.of(backup, of(2, FORKED_AT_5, directory("b", 2, 1001))))
                .isNotEqualTo(RestoreToken.of(backup, null));
    }

    @Test
    void prefersTheLaterUsersAndRolesAtOneRevision() {
        Copy secured = withAuthRevision(4, backup(FIRST, 8));
        assertAdvice(Way.RESTORE, secured, directory("a", 2, 8), secured);
        assertAdvice(Way.RESTORE, secured, directory("a", 2, 8), directory("b", 2, 8), secured);
        assertThat(report(directory("a", 2, 9), secured))
                .contains("changes of users and roles that backup has")
                .doesNotContain("no other copy");
    }

    @Test
    void namesTheUnseenMembersBeforeARestore() {
        Copy ofUnknownCluster = of(0, FIRST, backup(FIRST, 9));
        assertThat(report(directory("c", 2, 6), ofUnknownCluster))
                .contains("Advice: restore", "not seen  a, b. If a majority can return, wait");
        assertThat(report(ofUnknownCluster)).contains("If a majority can return, wait");
    }

    @Test
    void leavesAHistoryAlarmToTheOperator() {
        Copy alarmed = endpoint("c", State.HISTORY_ALARM, 8);
        assertAdvice(Way.UNDECIDED, null, alarmed);
        assertAdvice(Way.UNDECIDED, null, alarmed, endpoint("a", State.HAS_LEADER, 8));
    }

    @Test
    void startsOnlyTheBetterCopyOfAMember() {
        Members alone = Members.of(id("a"));
        Copy complete = in(alone, directory("a", 2, 9));
        Copy better =
                new Copy(
                        "one",
                        Kind.DIRECTORY,
                        State.SOUND,
                        "",
                        complete.contents(),
                        complete.member());
        for (Copy worse :
                List.of(
                        in(alone, directory("a", 2, 6)),
                        pending(Cause.REPAIRED, in(alone, directory("a", 3, 6))))) {
            assertAdvice(Way.WAIT, better, better, worse);
            assertThat(report(worse, better)).contains("start the members of one as usual");
        }
    }

    @Test
    void replacesNothingWhileACopyIsUnread() {
        Copy survivor = directory("a", 2, 9);
        Copy unread = Copy.unread("target", Kind.CONTINUOUS_BACKUP, State.UNREAD, "no key");
        assertAdvice(Way.UNDECIDED, null, survivor, unread);
        assertAdvice(Way.WAIT, survivor, survivor, directory("b", 2, 8), unread);

        List<Copy> both = List.of(survivor, unread);
        assertThat(RecoveryReport.describe(RecoveryAdvisor.advise(both, survivor), both))
                .contains("Advice: force a", "  loses     whatever only target has");
    }

    @Test
    void namesDiscardedFilesAmongTheLossesAndStillAdvises() {
        List<Copy> copies =
                List.of(
                        directory("a", 2, 9),
                        Copy.unread("a/replaced-*", Kind.DIRECTORY, State.DISCARDED, ""));
        assertThat(RecoveryReport.describe(RecoveryAdvisor.advise(copies, null), copies))
                .contains("Advice: force a", "  loses     whatever only a/replaced-* has");
    }

    @Test
    void ignoresWhatAnEarlierRecoveryGaveUpUnlessItWasWrittenLater() {
        Histories forked = FIRST.with(new History(2, 1, 2, 5, 1000, Cause.RESTORED, 70));
        Copy survivor = of(2, forked, directory("a", 2, 1002));
        Copy abandoned = timeline(1, FIRST, 8, 69);
        Copy own = timeline(2, forked, 1003, 80);
        assertAdvice(Way.FORCE, survivor, survivor, abandoned, directory("a", 2, 8).asKept());
        assertAdvice(Way.RESTORE, own, survivor, abandoned, own);
        assertThat(report(survivor, abandoned)).contains("ignores   timeline");

        assertAdvice(Way.UNDECIDED, null, survivor, timeline(1, FIRST, 8, 71));
    }

    @Test
    void ignoresAnAbandonedTimelineAlsoWithoutAReadableMember() {
        Histories forked = FIRST.with(new History(2, 1, 2, 5, 1000, Cause.RESTORED, 70));
        Copy lost = Copy.unread("a", Kind.DIRECTORY, State.UNUSABLE, "");
        Copy own = timeline(2, forked, 1003, 80);
        assertAdvice(Way.RESTORE, own, lost, timeline(1, FIRST, 8, 69), own);
        assertAdvice(Way.UNDECIDED, null, lost, timeline(1, FIRST, 8, 71), own);
        assertAdvice(Way.UNDECIDED, null, lost, timeline(5, founded(7), 50, 10), own);
    }

    @Test
    void ignoresAnotherClustersTimelineButNotThatOfAnEarlierFounding() {
        Copy survivor = directory("a", 2, 9);
        assertAdvice(Way.FORCE, survivor, survivor, timeline(5, founded(7), 50, 80));
        assertAdvice(Way.UNDECIDED, null, survivor, timeline(1, founded(7), 50, 80));
    }

    @Test
    void leavesTheChoiceBetweenTheBranchesOfARollbackToTheOperator() {
        Copy rolledBack = directory("a", 2, 4);
        Copy before = named("target/first", State.SOUND, 6);
        assertAdvice(
                Way.UNDECIDED, null, rolledBack, before, named("target/second", State.SOUND, 4));
        assertAdvice(
                Way.RESTORE, before, rolledBack, before, named("mirror/first", State.SOUND, 5));
    }

    @Test
    void restoresTheLastGoodMomentOfADamagedTimelineIfThatIsTheNewest() {
        Copy damaged = named("target/first", State.DAMAGED, 11);
        assertAdvice(Way.RESTORE, damaged, directory("a", 2, 10), damaged);
        assertThat(ChartSteps.restore(damaged, false)).contains("       toRevision: 11");

        List<Copy> both = List.of(directory("a", 2, 12), damaged);
        assertThat(RecoveryReport.describe(RecoveryAdvisor.advise(both, null), both))
                .contains(
                        "Advice: force a",
                        "  loses     whatever the damaged or missing files of target/first had");
    }

    @Test
    void promisesNoLosslessStartBesideAnUnreadBackup() {
        List<Copy> copies =
                List.of(
                        directory("a", 2, 9),
                        directory("b", 2, 9),
                        Copy.unread("target", Kind.CONTINUOUS_BACKUP, State.UNREAD, "no key"));
        assertThat(RecoveryReport.describe(RecoveryAdvisor.advise(copies, null), copies))
                .anyMatch(line -> line.contains("whatever only target has"))
                .doesNotContain("  loses     nothing");
    }

    private static Copy named(String name, State state, long revision) {
        var contents = new Copy.Contents(1, FIRST, revision, 1, null, 80);
        return new Copy(name, Kind.CONTINUOUS_BACKUP, state, "", contents, null);
    }

    private static Copy timeline(long clusterId, Histories histories, long revision, long millis) {
        var contents = new Copy.Contents(clusterId, histories, revision, 1, null, millis);
        return new Copy("timeline", Kind.CONTINUOUS_BACKUP, State.SOUND, "", contents, null);
    }

    @Test
    void hasNoAdviceWithoutData() {
        assertAdvice(Way.UNDECIDED, null, Copy.unread("a", Kind.DIRECTORY, State.UNUSABLE, ""));
    }

    @Test
    void quotesNamesInTheRemainingCommands() {
        var peers =
                List.of(
                        new Copy.Peer(id("a"), "a", List.of("http://a:1")),
                        new Copy.Peer(id("b"), "it's $b\u001b", List.of("http://[::1]:2")));
        assertThat(HostSteps.afterForce(new Copy.Member(id("a"), THREE, peers, 1, 1, true)))
                .endsWith("     jangada member add 'it'\\''s $b?' '--peer-urls=http://[::1]:2'");
    }

    @Test
    void printsTheChartsCommandsForItsPods() {
        List<Copy.Peer> pods =
                THREE.voters().stream()
                        .map(id ->
                                new Copy.Peer(
                                        id,
                                        "",
                                        List.of(
                                                "https://my-db-%d.my-db-members.prod.svc.cluster.local:2380"
                                                        .formatted(id.value() - id("a").value()))))
                        .toList();
        var survivor = new Copy.Member(id("b"), THREE, pods, 1, 1, true);
        assertThat(
                        ChartSteps.of(survivor).orElseThrow().force(survivor, false).stream()
                                .map(String::strip)
                                .filter(line -> line.startsWith("kubectl")))
                .containsExactly(
                        "kubectl -n prod annotate pod my-db-1 jangada.io/force-new-cluster=true",
                        "kubectl -n prod patch configmap my-db-maintenance --patch '{\"data\":"
                                + " {\"my-db-1\": null}}'",
                        "kubectl -n prod delete pod my-db-1",
                        "kubectl -n prod delete pvc/data-my-db-0 pod/my-db-0 --wait=false",
                        "kubectl -n prod delete pvc/data-my-db-2 pod/my-db-2 --wait=false",
                        "kubectl -n prod delete configmap my-db-maintenance");
        assertThat(ChartSteps.of(directory("a", 1, 1).requireMember())).isEmpty();
    }

    /** The chart refuses {@code restore.extraArgs} without {@code restore.from}. */
    @Test
    void givesTheFlagsForABackupFileToTheChartsScript() {
        assertThat(String.join("\n", ChartSteps.restore(backup(FIRST, 1), true)))
                .contains("enabled: true", "restore.sh --keep-revisions")
                .doesNotContain("extraArgs");
    }

    /** The order of the copies must not matter. */
    private static void assertAdvice(Way way, @Nullable Copy source, Copy... copies) {
        List<Copy> shuffled = new ArrayList<>(List.of(copies));
        Random random = new Random(1);
        for (int round = 0; round < 8; round++) {
            Advice advice = RecoveryAdvisor.advise(shuffled, null);
            assertThat(advice.way()).as(advice.reason()).isEqualTo(way);
            assertThat(advice.source()).isEqualTo(source);
            Collections.shuffle(shuffled, random);
        }
    }

    private static String report(Copy... copies) {
        return String.join(
                "\n",
                RecoveryReport.describe(
                        RecoveryAdvisor.advise(List.of(copies), null), List.of(copies)));
    }

    private static ServerId id(String name) {
        return new ServerId(Long.parseLong(name, 16));
    }

    private static Histories founded(long id) {
        return Histories.NONE.with(new History(id, 0, 0, 1, 1, Cause.FOUNDED, 0));
    }

    private static Copy directory(String name, long term, long revision) {
        return new Copy(
                name,
                Kind.DIRECTORY,
                State.SOUND,
                "",
                new Copy.Contents(1, FIRST, revision, 1, null),
                member(id(name), THREE, term, revision, true));
    }

    private static Copy endpoint(String name, State state, long revision) {
        return new Copy(
                name,
                Kind.ENDPOINT,
                state,
                "",
                new Copy.Contents(1, FIRST, revision, 1, null),
                member(id(name), THREE, 0, 0, true));
    }

    private static Copy backup(Histories histories, long revision) {
        return new Copy(
                "backup",
                Kind.BACKUP_FILE,
                State.SOUND,
                "",
                new Copy.Contents(1, histories, revision, 1, null),
                null);
    }

    private static Copy.Member member(
            ServerId id, Members members, long term, long index, boolean canVote) {
        List<Copy.Peer> peers =
                members.all().stream()
                        .map(each ->
                                new Copy.Peer(
                                        each,
                                        Long.toHexString(each.value()),
                                        List.of("http://host:1")))
                        .toList();
        return new Copy.Member(id, members, peers, term, index, canVote);
    }

    private static Copy in(Members members, Copy copy) {
        Copy.Member old = copy.requireMember();
        return new Copy(
                copy.name(),
                copy.kind(),
                copy.state(),
                "",
                copy.contents(),
                member(old.id(), members, old.term(), old.index(), true));
    }

    /** The member also cannot start. */
    private static Copy as(State state, Copy copy) {
        Copy.Member old = copy.requireMember();
        return new Copy(
                copy.name(),
                copy.kind(),
                state,
                "",
                copy.contents(),
                member(old.id(), old.configuration(), old.term(), old.index(), false));
    }

    private static Copy of(long clusterId, Histories histories, Copy copy) {
        return new Copy(
                copy.name(),
                copy.kind(),
                copy.state(),
                "",
                new Copy.Contents(clusterId, histories, copy.revision(), 1, null),
                copy.member());
    }

    private static Copy pending(Cause cause, Copy copy) {
        return with(1, ForkRequest.jump(cause, 2), copy);
    }

    private static Copy withAuthRevision(long authRevision, Copy copy) {
        return with(authRevision, null, copy);
    }

    private static Copy with(long authRevision, @Nullable ForkRequest fork, Copy copy) {
        return new Copy(
                copy.name(),
                copy.kind(),
                copy.state(),
                "",
                new Copy.Contents(
                        copy.clusterId(), copy.histories(), copy.revision(), authRevision, fork),
                copy.member());
    }
}
