package io.jangada.e2e.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.client.CallException;
import io.jangada.client.Client;
import io.jangada.client.KeyValue;
import io.jangada.client.Members;
import io.jangada.client.Operation;
import io.jangada.client.Range;
import io.jangada.e2e.membership.JoiningMember;
import io.jangada.e2e.support.EndToEndCluster;
import io.jangada.e2e.support.TestProcess;
import io.jangada.e2e.support.WriteAudit;
import io.jangada.e2e.support.WriteLoad;
import io.jangada.testing.Await;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;

/**
 * Two of three members are killed under load and lose their data. With {@code --force-new-cluster}
 * the third serves everything it had, rejects an old member and accepts two new ones.
 */
@Tag("slow")
final class MajorityLostIT {
    private static final String[] FLAGS = {"--snapshot-count=300", "--snapshot-catchup-entries=0"};
    private static final int WRITES = 800;

    @RegisterExtension static final EndToEndCluster CLUSTER = EndToEndCluster.of(FLAGS);

    @Test
    void survivorContinuesWithForceNewCluster() throws Exception {
        int leader = CLUSTER.awaitLeader();
        int self = EndToEndCluster.others(leader)[0];
        int other = EndToEndCluster.others(leader)[1];
        Map<String, Long> acknowledged;
        String prefix;
        try (WriteLoad load = WriteLoad.start(CLUSTER, 4)) {
            load.awaitMore(WRITES);
            CLUSTER.kill(leader, other);
            load.stop();
            acknowledged = Map.copyOf(load.acknowledged());
            prefix = load.prefix();
        }
        Path old = CLUSTER.directory().resolve("old");
        Files.move(CLUSTER.data(other), old);
        Files.move(CLUSTER.data(leader), CLUSTER.directory().resolve("lost"));
        long clusterId = CLUSTER.awaitStatus(self).header().clusterId();
        CLUSTER.kill(self);

        startForced(self);
        long forced = check(self, prefix, acknowledged, clusterId);
        // The flag may remain in a unit file, so a second use must change nothing.
        CLUSTER.kill(self);
        startForced(self);
        assertThat(check(self, prefix, acknowledged, clusterId)).isEqualTo(forced);
        CLUSTER.kill(self);
        CLUSTER.start(self);
        CLUSTER.awaitServing(self);
        assertThat(check(self, prefix, acknowledged, clusterId)).isEqualTo(forced);

        assertOldMemberRejected(other, old, self);
        grow(self, prefix, acknowledged);
    }

    private void startForced(int self) {
        List<String> command = new ArrayList<>(CLUSTER.command(self, CLUSTER.data(self)));
        command.add("--force-new-cluster");
        CLUSTER.start(self, command);
        CLUSTER.awaitServing(self);
        assertThat(CLUSTER.member(self).log()).contains("THIS MEMBER HAS LEFT CLUSTER");
    }

    /** Asserts that the member is alone and has its data. Returns the new cluster ID. */
    private long check(int self, String prefix, Map<String, Long> acknowledged, long before) {
        Client client = CLUSTER.client(self);
        assertThat(client.members().members())
                .extracting(Members.Member::name)
                .containsExactly(EndToEndCluster.name(self));
        assertComplete(client, prefix, acknowledged);
        long clusterId = client.members().header().clusterId();
        assertThat(clusterId).isNotEqualTo(before);
        return clusterId;
    }

    /** Asserts that every acknowledged write up to the member's last one is present. */
    private static void assertComplete(
            Client client, String prefix, Map<String, Long> acknowledged) {
        long revision = client.get(Operation.Get.of(Range.key("any"))).header().revision();
        SortedMap<String, KeyValue> stored = WriteAudit.contents(client, prefix, revision);
        long last = stored.values().stream().mapToLong(KeyValue::modRevision).max().orElse(0);
        assertThat(last).isGreaterThan(WRITES / 2);
        acknowledged.forEach((key, written) -> {
            if (written <= last) {
                KeyValue actual = stored.get(key);
                if (actual == null) {
                    throw new AssertionError(key + ", acknowledged at " + written + ", is missing");
                }
                assertThat(actual.modRevision()).isEqualTo(written);
                assertThat(actual.text()).isEqualTo(WriteLoad.value(key));
            }
        });
    }

    /** An old member has the old cluster ID and is rejected for it. */
    private void assertOldMemberRejected(int old, Path data, int self) throws IOException {
        Path log = CLUSTER.directory().resolve("old.log");
        try (TestProcess member = TestProcess.start(log, CLUSTER.command(old, data))) {
            member.awaitLine("cluster id differs");
            Client client = CLUSTER.client(old).withTimeout(Duration.ofSeconds(3));
            assertThatThrownBy(() -> client.get(Operation.Get.of(Range.key("any"))))
                    .isInstanceOf(CallException.class);
            assertThat(CLUSTER.client(self).members().members()).hasSize(1);
            assertThat(member.isAlive()).isTrue();
        }
    }

    /** Adds two members, kills the survivor, and checks that the new members have all data. */
    private void grow(int self, String prefix, Map<String, Long> acknowledged) {
        String all = EndToEndCluster.name(self) + "=" + CLUSTER.peer(self);
        List<JoiningMember> joiners = new ArrayList<>();
        try {
            for (String name : List.of("n1", "n2")) {
                JoiningMember joiner = new JoiningMember(name, CLUSTER.directory(), FLAGS);
                joiners.add(joiner);
                Members.Member _ = joiner.add(CLUSTER.client(self), false);
                joiner.start(all);
                joiner.awaitServing();
                all += "," + joiner.initialClusterEntry();
            }
            CLUSTER.kill(self);
            List<String> endpoints = joiners.stream().map(JoiningMember::endpoint).toList();
            try (Client client = Client.builder().endpoints(endpoints).build()) {
                Await.until("the new members serve", () -> serves(client));
                assertComplete(client, prefix, acknowledged);
                assertThat(client.put("one", "more").header().revision()).isPositive();
            }
        } catch (AssertionError | RuntimeException failed) {
            throw new AssertionError(
                    String.join("\n", joiners.stream().map(JoiningMember::log).toList()), failed);
        } finally {
            joiners.forEach(JoiningMember::close);
        }
    }

    private static boolean serves(Client client) {
        try {
            return client.get(Operation.Get.of(Range.key("serving"))).count() >= 0;
        } catch (CallException notYet) {
            return false;
        }
    }
}
