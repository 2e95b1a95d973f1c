package io.jangada.e2e.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.client.Users;
import io.jangada.e2e.support.EndToEndCluster;
import io.jangada.e2e.support.JsonClient;
import io.jangada.e2e.support.MemberEnvironment;
import io.jangada.e2e.support.SkewedClocks;
import io.jangada.testing.Await;

import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

import java.util.regex.Pattern;

/** Expired or invalidated tokens do not become valid again. */
@Tag("long")
final class TokensIT {
    private static final String PASSWORD = "secret";
    private static final String ACCEPTED = "revision";
    private static final String REJECTED = "invalid auth token";
    private static final int HOUR = 3600;
    private static final Pattern READY = Pattern.compile("ready to serve client requests");
    private static final SkewedClocks CLOCKS = new SkewedClocks(new MemberEnvironment.Loopback());

    @RegisterExtension
    static final EndToEndCluster CLUSTER =
            EndToEndCluster.withUser(CLOCKS, "root", PASSWORD, "--bcrypt-cost=4");

    private static final JsonClient JSON = new JsonClient(CLUSTER);

    @BeforeAll
    static void enableAuth() {
        Users users = CLUSTER.client().users();
        users.add("root", PASSWORD);
        users.grantRole("root", "root");
        users.enable();
    }

    private static String read(int member, String token) throws Exception {
        return JSON.post(member, "kv/range", "{'key':'YQ=='}", token);
    }

    private static void awaitReady(int member, int times) {
        Await.until(
                EndToEndCluster.name(member) + " is ready",
                () -> READY.matcher(CLUSTER.member(member).log()).results().count() == times);
    }

    @Test
    void memberRestartedAnHourLaterAcceptsOnlyNewTokens() throws Exception {
        int leader = CLUSTER.awaitLeader();
        int late = EndToEndCluster.others(leader)[0];
        awaitReady(late, 1);
        String old = JSON.login(leader, "root", PASSWORD);
        assertThat(read(late, old)).contains(ACCEPTED);
        CLUSTER.kill(late);
        CLOCKS.setOffset(late, HOUR);
        CLUSTER.start(late);
        awaitReady(late, 2);
        assertThat(read(late, old)).contains(REJECTED);
        assertThat(read(late, JSON.login(leader, "root", PASSWORD))).contains(ACCEPTED);
    }

    @Test
    void disablingAuthInvalidatesAllTokens() throws Exception {
        String token = JSON.login(0, "root", PASSWORD);
        assertThat(JSON.post(0, "auth/disable", "{}", token)).contains(ACCEPTED);
        assertThat(JSON.post(0, "auth/enable", "{}", "")).contains(ACCEPTED);
        assertThat(read(0, token)).contains(REJECTED);
    }
}
