package io.jangada.node.internal.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.raft.Members;
import io.jangada.raft.ServerId;
import io.jangada.raft.Settings;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.logging.Logger;

/** Member 1 has an election timeout of 1000 ms. */
class LeaseReadGuardTest {
    private static final Logger LOG = Logger.getLogger(LeaseReadGuard.class.getName());
    private static final String MEMBER = "lease reads fall back to ReadIndex: member ";

    private final TreeMap<ServerId, Long> reportedTimeouts = new TreeMap<>();
    private final LeaseReadGuard guard =
            new LeaseReadGuard(
                    Settings.of(100, 1000),
                    peer -> reportedTimeouts.getOrDefault(peer, Long.MAX_VALUE));
    private final Members three = Members.of(id(1), id(2), id(3));
    private final List<String> lines = new ArrayList<>();

    private static ServerId id(long value) {
        return new ServerId(value);
    }

    @BeforeEach
    void captureLog() {
        LOG.setFilter(line -> {
            lines.add(line.getLevel() + " " + line.getMessage());
            return false;
        });
    }

    @AfterEach
    void releaseLog() {
        LOG.setFilter(null);
    }

    @Test
    void acceptsUnheardVotersAndLongerTimeouts() {
        reportedTimeouts.put(id(2), 1000L);
        assertThat(guard.checkLeaseSafe(three)).isTrue();
        reportedTimeouts.put(id(2), 5000L);
        assertThat(guard.checkLeaseSafe(three)).isTrue();
        assertThat(lines).isEmpty();
    }

    @Test
    void warnsOncePerChange() {
        reportedTimeouts.put(id(2), 999L);
        assertThat(guard.checkLeaseSafe(three)).isFalse();
        assertThat(guard.checkLeaseSafe(three)).isFalse();
        reportedTimeouts.put(id(3), 0L);
        assertThat(guard.checkLeaseSafe(three)).isFalse();
        assertThat(guard.checkLeaseSafe(three)).isFalse();
        reportedTimeouts.clear();
        assertThat(guard.checkLeaseSafe(three)).isTrue();
        reportedTimeouts.put(id(2), 999L);
        assertThat(guard.checkLeaseSafe(three)).isFalse();

        String shorter = "WARNING " + MEMBER + "2 has an election timeout of 999 ms";
        String none = "WARNING " + MEMBER + "3 does not report its election timeout";
        String own = ", and this member has 1000 ms; give all members the same election timeout";
        assertThat(lines)
                .containsExactly(
                        shorter + own,
                        none + " (it may run an older version)" + own,
                        shorter + own);
    }

    @Test
    void checksAllVotersButNoLearners() {
        reportedTimeouts.put(id(4), 500L);
        Members learning = three.withLearner(id(4));
        assertThat(guard.checkLeaseSafe(learning)).isTrue();
        assertThat(guard.checkLeaseSafe(learning.promote(id(4)))).isFalse();

        reportedTimeouts.put(id(3), 500L);
        Members next = Members.of(id(1), id(2), id(5));
        assertThat(guard.checkLeaseSafe(next)).isTrue();
        Members joint = new Members(next.voters(), three.voters(), next.learners());
        assertThat(guard.checkLeaseSafe(joint)).isFalse();
    }
}
