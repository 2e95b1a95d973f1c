package io.jangada.node.internal.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.raft.Members;
import io.jangada.raft.ServerId;
import io.jangada.raft.Settings;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/** Member 1 has an election timeout of 1000 ms. */
class LeaseReadGuardTest {
    private static final String MEMBER = "lease reads fall back to ReadIndex: member ";

    private final TreeMap<ServerId, Long> reportedTimeouts = new TreeMap<>();
    private final LeaseReadGuard guard = new LeaseReadGuard(Settings.of(100, 1000));
    private final Members three = Members.of(id(1), id(2), id(3));
    private final List<String> lines = new ArrayList<>();

    private static ServerId id(long value) {
        return new ServerId(value);
    }

    private boolean check(Members members) {
        return guard.checkLeaseSafe(members, reportedTimeouts, lines::add);
    }

    @Test
    void acceptsUnheardVotersAndLongerTimeouts() {
        reportedTimeouts.put(id(2), 1000L);
        assertThat(check(three)).isTrue();
        reportedTimeouts.put(id(2), 5000L);
        assertThat(check(three)).isTrue();
        assertThat(lines).isEmpty();
    }

    @Test
    void warnsOncePerChange() {
        reportedTimeouts.put(id(2), 999L);
        assertThat(check(three)).isFalse();
        assertThat(check(three)).isFalse();
        reportedTimeouts.put(id(3), 0L);
        assertThat(check(three)).isFalse();
        assertThat(check(three)).isFalse();
        reportedTimeouts.clear();
        assertThat(check(three)).isTrue();
        reportedTimeouts.put(id(2), 999L);
        assertThat(check(three)).isFalse();

        String shorter = MEMBER + "2 has an election timeout of 999 ms";
        String none = MEMBER + "3 does not report its election timeout";
        String own = ", and this member has 1000 ms; give all members the same election timeout";
        assertThat(lines).containsExactly(shorter + own, none + own, shorter + own);
    }

    @Test
    void checksAllVotersButNoLearners() {
        reportedTimeouts.put(id(4), 500L);
        Members learning = three.withLearner(id(4));
        assertThat(check(learning)).isTrue();
        assertThat(check(learning.promote(id(4)))).isFalse();

        reportedTimeouts.put(id(3), 500L);
        Members next = Members.of(id(1), id(2), id(5));
        assertThat(check(next)).isTrue();
        Members joint = new Members(next.voters(), three.voters(), next.learners());
        assertThat(check(joint)).isFalse();
    }
}
