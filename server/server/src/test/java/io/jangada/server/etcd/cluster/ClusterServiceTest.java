package io.jangada.server.etcd.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import io.jangada.api.etcdserverpb.ClusterGrpc;
import io.jangada.api.etcdserverpb.Member;
import io.jangada.api.etcdserverpb.MemberAddRequest;
import io.jangada.api.etcdserverpb.MemberAddResponse;
import io.jangada.api.etcdserverpb.MemberListRequest;
import io.jangada.api.etcdserverpb.MemberPromoteRequest;
import io.jangada.api.etcdserverpb.MemberRemoveRequest;
import io.jangada.api.etcdserverpb.MemberUpdateRequest;
import io.jangada.server.support.TestMember;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Membership changes in a single-member cluster whose added members never start. */
final class ClusterServiceTest {
    private static final String UNUSED_URL = "http://127.0.0.1:7";

    @TempDir private Path directory;

    private TestMember member;
    private ClusterGrpc.ClusterBlockingStub cluster;

    @BeforeEach
    void start() throws Exception {
        member = TestMember.start(directory);
        cluster = ClusterGrpc.newBlockingStub(member.channel());
    }

    @AfterEach
    void stop() {
        member.close();
    }

    private MemberAddResponse add(boolean learner, String... urls) {
        return cluster.memberAdd(
                MemberAddRequest.newBuilder()
                        .addAllPeerURLs(List.of(urls))
                        .setIsLearner(learner)
                        .build());
    }

    private List<Member> list() {
        return cluster.memberList(MemberListRequest.newBuilder().setLinearizable(true).build())
                .getMembersList();
    }

    private void remove(long id) {
        assertThat(
                        cluster.memberRemove(MemberRemoveRequest.newBuilder().setID(id).build())
                                .getMembersList())
                .noneMatch(one -> one.getID() == id);
    }

    @Test
    void listsLearnerUntilItIsRemoved() {
        long self = list().getFirst().getID();
        MemberAddResponse added = add(true, UNUSED_URL);
        long id = added.getMember().getID();
        assertThat(added.getHeader().getRevision()).isZero();
        assertThat(added.getHeader().getMemberId()).isEqualTo(self);
        assertThat(added.getMember().getIsLearner()).isTrue();
        assertThat(added.getMember().getName()).isEmpty();
        assertThat(added.getMember().getPeerURLsList()).containsExactly(UNUSED_URL);
        assertThat(added.getMembersList()).hasSize(2).contains(added.getMember());
        assertThat(list()).isEqualTo(added.getMembersList());
        TestMember.assertRejected(
                () -> add(true, "http://127.0.0.1:8"),
                Status.Code.FAILED_PRECONDITION,
                "etcdserver: too many learner members in cluster");
        TestMember.assertRejected(
                () -> cluster.memberPromote(MemberPromoteRequest.newBuilder().setID(id).build()),
                Status.Code.FAILED_PRECONDITION,
                "etcdserver: can only promote a learner member which is in sync with leader");
        remove(id);
        assertThat(list()).hasSize(1);
    }

    /** The cluster refuses removed IDs, so each add needs a new one, even within one second. */
    @Test
    void addsPeerUrlAgainRightAfterItsRemoval() {
        List<Long> ids = new ArrayList<>();
        for (int round = 0; round < 5; round++) {
            ids.add(add(true, UNUSED_URL).getMember().getID());
            remove(ids.getLast());
        }
        assertThat(ids).doesNotHaveDuplicates();
    }

    /** In etcd, a second member that never starts costs the quorum; here it does not. */
    @Test
    void addedMemberThatNeverStartsDoesNotBlockTheCluster() {
        MemberAddResponse added = add(false, UNUSED_URL);
        assertThat(added.getMember().getIsLearner()).isFalse();
        assertThat(list()).isEqualTo(added.getMembersList());
        TestMember.assertRejected(
                () -> add(false, "http://127.0.0.1:8"),
                Status.Code.FAILED_PRECONDITION,
                "etcdserver: re-configuration failed due to not enough started members");
        remove(added.getMember().getID());
        assertThat(list()).hasSize(1);
    }

    @Test
    void updatesPeerUrls() {
        long id = add(true, UNUSED_URL).getMember().getID();
        String elsewhere = "http://127.0.0.1:9";
        List<Member> updated =
                cluster.memberUpdate(
                                MemberUpdateRequest.newBuilder()
                                        .setID(id)
                                        .addPeerURLs(elsewhere)
                                        .build())
                        .getMembersList();
        assertThat(updated).isEqualTo(list());
        assertThat(updated)
                .filteredOn(one -> one.getID() == id)
                .singleElement()
                .satisfies(one -> assertThat(one.getPeerURLsList()).containsExactly(elsewhere));
    }

    @Test
    void rejectsInvalidChangesWithEtcdErrors() {
        Member self = list().getFirst();
        for (String[] bad : new String[][] {{}, {""}, {"127.0.0.1:7"}, {UNUSED_URL, "http://a"}}) {
            TestMember.assertRejected(
                    () -> add(false, bad),
                    Status.Code.INVALID_ARGUMENT,
                    "etcdserver: given member URLs are invalid");
        }
        TestMember.assertRejected(
                () -> add(false, self.getPeerURLs(0)),
                Status.Code.FAILED_PRECONDITION,
                "etcdserver: Peer URLs already exists");
        for (long id : new long[] {0, 1}) {
            TestMember.assertRejected(
                    () -> remove(id), Status.Code.NOT_FOUND, "etcdserver: member not found");
            TestMember.assertRejected(
                    () ->
                            cluster.memberPromote(
                                    MemberPromoteRequest.newBuilder().setID(id).build()),
                    Status.Code.NOT_FOUND,
                    "etcdserver: member not found");
        }
        TestMember.assertRejected(
                () -> remove(self.getID()),
                Status.Code.FAILED_PRECONDITION,
                "etcdserver: re-configuration failed due to not enough started members");
        TestMember.assertRejected(
                () ->
                        cluster.memberPromote(
                                MemberPromoteRequest.newBuilder().setID(self.getID()).build()),
                Status.Code.FAILED_PRECONDITION,
                "etcdserver: can only promote a learner member");
        assertThat(list()).containsExactly(self);
    }

    @Test
    void membershipSurvivesRestartUnderAnotherName() throws Exception {
        String own = list().getFirst().getPeerURLs(0);
        long id = add(true, UNUSED_URL).getMember().getID();
        member.close();
        member =
                TestMember.start(
                        directory,
                        "--name=another",
                        "--listen-peer-urls=" + own,
                        "--initial-advertise-peer-urls=" + own,
                        "--initial-cluster=another=" + own);
        cluster = ClusterGrpc.newBlockingStub(member.channel());
        for (Member one : list()) {
            boolean learner = one.getID() == id;
            assertThat(one.getIsLearner()).isEqualTo(learner);
            assertThat(one.getPeerURLsList()).containsExactly(learner ? UNUSED_URL : own);
            assertThat(one.getName()).isEqualTo(learner ? "" : "another");
        }
        assertThat(list()).hasSize(2);
    }
}
