package io.jangada.server.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.kubernetes.StatefulSetConfig;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

final class StatefulSetFlagsTest {
    private static final Map<String, String> POD =
            Map.of(
                    "ETCD_KUBERNETES_STATEFULSET", "ns/db",
                    "ETCD_NAME", "db-1",
                    "ETCD_INITIAL_ADVERTISE_PEER_URLS", "http://db-1.db-1.svc:2380");

    private static @Nullable StatefulSetConfig load(Map<String, String> environment)
            throws StartupException {
        return StatefulSetFlags.read(Flags.read(List.of(), environment));
    }

    @Test
    void isOffByDefault() throws StartupException {
        assertThat(load(Map.of())).isNull();
    }

    @Test
    void derivesTheUrlsOfTheOtherPods() throws StartupException {
        StatefulSetConfig set = Objects.requireNonNull(load(POD));
        assertThat(set.ordinal()).isOne();
        assertThat(set.peerUrls(4)).containsExactly("http://db-4.db-1.svc:2380");
    }

    @Test
    void readsTheCredentialsFromTheGivenDirectory() throws StartupException {
        Flags flags = Flags.read(List.of("--kubernetes-credentials=/etc/api"), POD);
        assertThat(Objects.requireNonNull(StatefulSetFlags.read(flags)).credentials())
                .hasToString("/etc/api");
    }

    @ParameterizedTest
    @CsvSource({
        "ETCD_KUBERNETES_STATEFULSET, ns/../db, must be NAMESPACE/NAME",
        "ETCD_NAME, other-1, the pod's name as --name",
        "ETCD_INITIAL_ADVERTISE_PEER_URLS, http://db-10.svc:2380, hosts start with the pod's name",
        "ETCD_INITIAL_CLUSTER, db-1=http://db-1.db-1.svc:2380, remove --initial-cluster"
    })
    void refusesBadSettings(String variable, String value, String cause) {
        Map<String, String> environment = new HashMap<>(POD);
        environment.put(variable, value);
        assertThatThrownBy(() -> load(environment)).hasMessageContaining(cause);
    }
}
