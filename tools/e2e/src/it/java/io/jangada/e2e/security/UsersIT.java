package io.jangada.e2e.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.client.Client;
import io.jangada.client.Operation;
import io.jangada.client.Permission;
import io.jangada.client.Range;
import io.jangada.client.Users;
import io.jangada.e2e.support.EndToEndCluster;
import io.jangada.e2e.support.JsonClient;
import io.jangada.e2e.support.MemberEnvironment;

import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

import java.util.List;

/**
 * A change of users or roles takes effect on all members, and no member logs or exports a secret.
 */
@Tag("long")
final class UsersIT {
    private static final String ROOT_PASSWORD = "the-word-of-root";
    private static final String ANN_PASSWORD = "the-word-of-ann";
    private static final String WRONG_PASSWORD = "the-wrong-word";
    private static final Range ANN_KEYS = Range.prefix("ann/");

    @RegisterExtension
    static final EndToEndCluster CLUSTER =
            EndToEndCluster.withUser(
                    new MemberEnvironment.Loopback(),
                    "root",
                    ROOT_PASSWORD,
                    "--log-level=debug",
                    "--bcrypt-cost=4");

    private static final JsonClient JSON = new JsonClient(CLUSTER);

    @BeforeAll
    static void users() {
        Users users = CLUSTER.client().users();
        users.add("root", ROOT_PASSWORD);
        users.grantRole("root", "root");
        users.add("ann", ANN_PASSWORD);
        users.addRole("reader");
        users.grantRole("ann", "reader");
        users.enable();
    }

    private static Client ann(int member, String password) {
        return Client.builder()
                .user("ann", password)
                .endpoints(List.of(CLUSTER.endpoint(member)))
                .build();
    }

    @Test
    void permissionChangesApplyOnAllMembersAtOnce() {
        try (Client one = ann(0, ANN_PASSWORD);
                Client two = ann(1, ANN_PASSWORD);
                Client three = ann(2, ANN_PASSWORD)) {
            List<Client> all = List.of(one, two, three);
            for (int round = 0; round < 30; round++) {
                Users admin = CLUSTER.client(round % 3).users();
                Client reader = all.get((round + 1 + round / 3 % 2) % 3);
                admin.grant("reader", new Permission(ANN_KEYS, Permission.Type.READ));
                assertThat(reader.get(Operation.Get.of(ANN_KEYS)).kvs()).isEmpty();
                admin.revoke("reader", ANN_KEYS);
                assertThatThrownBy(() -> reader.get(Operation.Get.of(ANN_KEYS)))
                        .hasMessageContaining("permission denied");
            }
        }
    }

    @Test
    void tokenWorksOnAllMembersAndSecretsAreNotExposed() throws Exception {
        String token = JSON.login(0, "ann", ANN_PASSWORD);
        int leader = CLUSTER.awaitLeader();
        CLUSTER.kill(leader);
        CLUSTER.start(leader);
        CLUSTER.awaitServing(leader);
        for (int i = 0; i < 3; i++) {
            assertThat(JSON.post(i, "kv/range", "{'key':'YW5u'}", token))
                    .contains("permission denied");
        }
        try (Client wrong = ann(0, WRONG_PASSWORD)) {
            assertThatThrownBy(() -> wrong.get("ann/1"))
                    .hasMessageContaining("authentication failed")
                    .hasMessageNotContaining(WRONG_PASSWORD);
        }
        CLUSTER.client().put("the-key", "the-value");
        for (int i = 0; i < 3; i++) {
            assertThat(JSON.get(i, "/metrics"))
                    .contains("etcd_server_has_leader")
                    .doesNotContain("the-key", "the-value")
                    .doesNotContain(ROOT_PASSWORD, ANN_PASSWORD, WRONG_PASSWORD, token, "$2a$");
            assertThat(CLUSTER.member(i).log())
                    .contains("INFO")
                    .doesNotContain(ROOT_PASSWORD, ANN_PASSWORD, WRONG_PASSWORD, token, "$2a$");
        }
    }
}
