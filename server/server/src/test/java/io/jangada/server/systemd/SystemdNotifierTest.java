package io.jangada.server.systemd;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

final class SystemdNotifierTest {
    private static final Duration INTERVAL = Duration.ofMillis(1);

    private final BlockingQueue<String> sent = new LinkedBlockingQueue<>();

    @Test
    void extendsStartTimeoutUntilReady() throws Exception {
        SystemdNotifier notifier = SystemdNotifier.start(sent::add, INTERVAL);
        assertThat(sent.take()).isEqualTo("STATUS=starting");
        for (int i = 0; i < 3; i++) {
            assertThat(sent.poll(1, TimeUnit.MINUTES)).isEqualTo("EXTEND_TIMEOUT_USEC=90000000");
        }
        notifier.ready();
        assertThat(notifier.extendTimeout()).isFalse();
        assertThat(List.copyOf(sent)).last().isEqualTo("READY=1\nSTATUS=started");
    }

    @Test
    void sendsNothingAfterStopping() {
        SystemdNotifier notifier = SystemdNotifier.start(sent::add, INTERVAL);
        notifier.stopping();
        notifier.waiting("no leader");
        notifier.ready();
        assertThat(notifier.extendTimeout()).isFalse();
        assertThat(List.copyOf(sent)).last().isEqualTo("STOPPING=1\nSTATUS=stopping");
    }

    @Test
    void statusTextCannotAddAnAssignment() {
        SystemdNotifier notifier = SystemdNotifier.start(sent::add, INTERVAL);
        notifier.waiting("a\nREADY=1");
        notifier.stopping();
        assertThat(sent).contains("STATUS=a READY=1");
    }

    @Test
    void keepsNotifyingAfterAFailure() {
        SystemdNotifier.Sender failing =
                message -> {
                    sent.add(message);
                    throw new IOException("Connection refused");
                };
        SystemdNotifier.start(failing, INTERVAL).ready();
        assertThat(sent).contains("READY=1\nSTATUS=started");
    }
}
