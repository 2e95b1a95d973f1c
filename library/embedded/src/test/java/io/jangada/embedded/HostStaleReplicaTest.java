package io.jangada.embedded;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.testing.Await;
import io.jangada.testing.FreePorts;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.util.List;

/** A replica whose group has moved on during its host's absence. */
@Tag("long")
class HostStaleReplicaTest extends HostTestBase {
    /** Moves group 7 from a and b to c and d, while b is down. Host a keeps only a tombstone. */
    private void moveAway() throws IOException {
        String e = "127.0.0.1:" + FreePorts.free();
        start(a, b, c, d, e);
        host(a).createGroup(7, List.of(a, b, e)).join();
        add(b, 7, 5);
        stop(b);
        host(a).moveReplica(7, b, c).join();
        host(a).moveReplica(7, e, d).join();
        host(c).group(7).removeMember(host(a).group(7).id()).join();
        Await.until(() -> host(a).groups().isEmpty());
    }

    @Test
    void isRemovedOnProofAndNeverDeletesItsGroup() throws IOException {
        moveAway();
        start(b);

        assertFails(host(b).deleteGroup(7), "is stale", "removeReplica");
        Await.until(() -> host(b).groups().isEmpty());
        assertFails(host(b).deleteGroup(7), "is stale");
        assertThat(directory(b).resolve("groups/7")).doesNotExist();
        assertThat(add(c, 7, 1)).isEqualTo(6);
    }

    @Test
    void isReportedWithoutProofAndRemovedOnRequest() throws IOException {
        moveAway();
        stop(c, d);
        start(b);

        Await.until(() -> host(b).failedGroups().containsKey(7L));
        assertThat(host(b).status().failedGroups().get(7L)).contains("may be stale");
        host(b).removeReplica(7).join();
        host(b).removeReplica(7).join();
        assertThat(host(b).groups()).isEmpty();
        start(c, d);
        assertThat(add(c, 7, 1)).isEqualTo(6);
    }

    @Test
    void hostThatSawItsReplicaLeaveStillDeletesTheGroup() throws IOException {
        start(a, b, c);
        host(a).createGroup(7, List.of(a, b)).join();
        assertFails(host(b).removeReplica(7), "as a member");
        host(a).moveReplica(7, b, c).join();

        host(b).deleteGroup(7).join();
        assertThat(hosts.values()).allMatch(host -> host.groups().isEmpty());
    }

    @Test
    void deletionWithoutAMajorityFinishesWhenRepeated() throws IOException {
        start(a, b);
        host(a).createGroup(7, List.of(a, b)).join();
        stop(b);

        assertFails(host(a).deleteGroup(7), "host " + b + " does not respond");
        assertThat(host(a).groups()).isEmpty();
        start(b);
        host(a).deleteGroup(7).join();
        assertThat(host(b).groups()).isEmpty();
    }
}
