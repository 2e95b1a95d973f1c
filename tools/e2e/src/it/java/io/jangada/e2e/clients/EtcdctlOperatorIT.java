package io.jangada.e2e.clients;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.e2e.membership.JoiningMember;
import io.jangada.e2e.membership.LeaderReplacementScenario;
import io.jangada.e2e.support.EndToEndCluster;
import io.jangada.e2e.support.Etcdctl;
import io.jangada.e2e.support.TestProcess.ExitResult;
import io.jangada.testing.Await;
import io.jangada.testing.Tools;

import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Operator tasks with Debian's etcdctl: users and roles, alarms, hashes and membership changes. */
@Tag("long")
final class EtcdctlOperatorIT {
    private static final int QUOTA = 200_000;

    @RegisterExtension
    static final EndToEndCluster CLUSTER =
            EndToEndCluster.of("--quota-backend-bytes=" + QUOTA, "--bcrypt-cost=4");

    private final Etcdctl etcdctl = new Etcdctl(CLUSTER);

    @BeforeAll
    static void requireTools() {
        Tools.require("etcdctl");
    }

    @Test
    void enforcesRolePermissions() {
        etcdctl.assertPrints("Role app created\n", "role", "add", "app");
        etcdctl.assertPrints(
                "Role app updated\n",
                "role",
                "grant-permission",
                "app",
                "readwrite",
                "app/",
                "--prefix");
        etcdctl.assertPrints("User root created\n", "user", "add", "root:secret");
        etcdctl.assertPrints("User ana created\n", "user", "add", "ana:pw");
        etcdctl.assertPrints(
                "Role app is granted to user ana\n", "user", "grant-role", "ana", "app");
        try {
            // etcdctl gets the error that root lacks the root role, and grants it by itself.
            assertThat(etcdctl.run("auth", "enable").out()).endsWith("Authentication Enabled\n");
            assertPermissionsEnforced();
        } finally {
            etcdctl.assertPrints(
                    "Authentication Disabled\n", "--user=root:secret", "auth", "disable");
        }
        etcdctl.assertPrints("app/a\n1\n", "get", "app/a");
    }

    private void assertPermissionsEnforced() {
        String denied = "Error: etcdserver: permission denied";
        String ana = "--user=ana:pw";
        String root = "--user=root:secret";
        etcdctl.assertFails("Error: etcdserver: user name is empty", "get", "app/a");
        etcdctl.assertFails(
                "Error: etcdserver: authentication failed, invalid user ID or password",
                "--user=ana:guess",
                "get",
                "app/a");
        etcdctl.assertPrints("OK\n", ana, "put", "app/a", "1");
        etcdctl.assertPrints("app/a\n1\n", ana, "get", "app/", "--prefix");
        etcdctl.assertFails(denied, ana, "put", "other", "1");
        etcdctl.assertFails(denied, ana, "get", "a", "--prefix");
        etcdctl.assertFails(denied, ana, "user", "list");
        etcdctl.assertFails("Error: watch is canceled by the server", ana, "watch", "other");
        etcdctl.assertPrints("in\n", ana, "lock", "app/door", "--", "echo", "in");
        etcdctl.assertFails(denied, ana, "lock", "door", "--", "echo", "in");

        etcdctl.assertPrints("OK\n", root, "put", "other", "1");
        etcdctl.assertPrints("ana\nroot\n", root, "user", "list");
        etcdctl.assertPrints(
                """
                User: ana

                Role app
                KV Read:
                \t[app/, app0) (prefix app/)
                KV Write:
                \t[app/, app0) (prefix app/)
                """,
                root,
                "user",
                "get",
                "ana",
                "--detail");
        etcdctl.assertPrints(
                "Permission of range [app/, app0) is revoked from role app\n",
                root,
                "role",
                "revoke-permission",
                "app",
                "app/",
                "--prefix");
        etcdctl.assertFails(denied, ana, "get", "app/a");
    }

    @Test
    void listsAndDisarmsNoSpaceAlarm() {
        etcdctl.assertPrints("", "alarm", "list");
        CLUSTER.client().put("large", "x".repeat(QUOTA - QUOTA / 20));
        String more = "y".repeat(QUOTA / 10);
        String full = "Error: etcdserver: mvcc: database space exceeded";
        etcdctl.assertFails(full, "put", "more", more);
        etcdctl.assertFails(full, "put", "small", "1");
        String alarm = "memberID:[0-9]+ alarm:NOSPACE \n";
        assertThat(etcdctl.run("alarm", "list").out()).matches(alarm);
        assertThat(etcdctl.run("alarm", "disarm").out()).matches(alarm);
        etcdctl.assertPrints("", "alarm", "list");
        etcdctl.assertPrints("OK\n", "put", "small", "1");
        etcdctl.assertPrints("1\n", "del", "large");
    }

    @Test
    void allMembersHaveTheSameHash() {
        etcdctl.assertPrints("OK\n", "put", "hashed", "1");
        CLUSTER.awaitAllServing();
        String endpoints = String.join(",", CLUSTER.endpoints());
        ExitResult hashes = etcdctl.runAt(endpoints, "endpoint", "hashkv");
        assertThat(hashes.out().lines()).hasSize(EndToEndCluster.MEMBERS);
        assertThat(hashes.out().lines().map(line -> line.split(", ", -1)[1]).distinct()).hasSize(1);
        StringBuilder each = new StringBuilder();
        for (String endpoint : CLUSTER.endpoints()) {
            each.append("Finished defragmenting etcd member[").append(endpoint).append("]\n");
        }
        assertThat(etcdctl.runAt(endpoints, "defrag"))
                .isEqualTo(new ExitResult(each.toString(), 0));
    }

    @Test
    void addsUpdatesAndRemovesMember() {
        String id = add("spare", "http://127.0.0.1:1", false);
        assertThat(retryUntilSuccess("member", "update", id, "--peer-urls=http://127.0.0.1:2"))
                .matches("Member +" + id + " updated in cluster +[0-9a-f]+\n");
        assertThat(listMembers()).contains(id + ", unstarted, , http://127.0.0.1:2, , false\n");
        assertThat(retryUntilSuccess("member", "remove", id))
                .matches("Member +" + id + " removed from cluster +[0-9a-f]+\n");
        assertThat(listMembers().lines()).hasSize(EndToEndCluster.MEMBERS);
    }

    @Test
    void promotesLearner() {
        try (JoiningMember joiner = new JoiningMember("learner", CLUSTER.directory())) {
            String id = add(joiner.name(), joiner.peer(), true);
            etcdctl.assertFails(
                    "Error: etcdserver: can only promote a learner member which is in sync with"
                            + " leader",
                    "member",
                    "promote",
                    id);
            joiner.start(CLUSTER.initialCluster());
            assertThat(retryUntilSuccess("member", "promote", id))
                    .matches("Member +" + id + " promoted in cluster +[0-9a-f]+\n");
            joiner.awaitServing();
            retryUntilSuccess("member", "remove", id);
            assertThat(joiner.program().awaitExit()).isEqualTo(LeaderReplacementScenario.REMOVED);
        }
    }

    /** etcdctl 3.4 gets the list from the member's own state, which may lag. */
    private String listMembers() {
        CLUSTER.awaitAllServing();
        return etcdctl.run("member", "list").out();
    }

    /** Adds a member and returns its ID. */
    private String add(String name, String peer, boolean learner) {
        String added =
                retryUntilSuccess(
                        "member", "add", name, "--peer-urls=" + peer, "--learner=" + learner);
        Matcher id =
                Pattern.compile("^Member +([0-9a-f]+) added to cluster +[0-9a-f]+\n")
                        .matcher(added);
        assertThat(id.find()).as("%s", added).isTrue();
        assertThat(added)
                .contains("ETCD_NAME=\"" + name + "\"\n", name + "=" + peer)
                .endsWith("ETCD_INITIAL_CLUSTER_STATE=\"existing\"\n");
        return id.group(1);
    }

    /**
     * Repeats a command until it succeeds. A change is rejected until the members have been
     * connected long enough, or a learner has caught up.
     */
    private String retryUntilSuccess(String... arguments) {
        ExitResult[] last = new ExitResult[1];
        Await.sparingly(
                String.join(" ", arguments),
                () -> {
                    last[0] = etcdctl.run(arguments);
                    return last[0].status() == 0;
                });
        return last[0].out();
    }
}
