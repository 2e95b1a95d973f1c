package io.jangada.embedded;

import io.jangada.testing.Await;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** Records each event as a line of text. */
public class RecordingListener implements RaftListener {
    public final List<String> events = new CopyOnWriteArrayList<>();

    void record(String event) {
        events.add(event);
    }

    void await(String start) {
        Await.until(start, () -> events.stream().anyMatch(event -> event.startsWith(start)));
    }

    @Override
    public void onLeading(long term) {
        record("leading");
    }

    @Override
    public void onFollowing(long leader, long term) {
        record("following " + leader);
    }

    @Override
    public void onNoLeader() {
        record("no leader");
    }

    @Override
    public void onMembershipChanged(Membership membership) {
        record("members " + membership.voters() + " " + membership.learners());
    }

    @Override
    public void onRemoved() {
        record("removed");
    }

    @Override
    public void onFailed(String reason, @Nullable Throwable cause) {
        record("failed " + reason);
    }
}
