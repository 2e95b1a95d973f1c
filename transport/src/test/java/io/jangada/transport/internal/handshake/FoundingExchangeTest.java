package io.jangada.transport.internal.handshake;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.node.boot.Boot;
import io.jangada.node.boot.BootGuard;
import io.jangada.node.boot.LogPosition;
import io.jangada.node.boot.Readmission;
import io.jangada.node.boot.Ruling;
import io.jangada.node.storage.Disk;
import io.jangada.node.storage.FileDisk;
import io.jangada.node.storage.Identity;
import io.jangada.raft.Members;
import io.jangada.raft.ServerId;
import io.jangada.transport.TestTransport;
import io.jangada.transport.internal.codec.Headers;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.logging.Logger;

/** What a wiped member logs when it starts again after a peer has refused it. */
class FoundingExchangeTest {
    private static final ServerId SELF = new ServerId(2);
    private static final ServerId PEER = new ServerId(1);
    private static final long AFTER_THE_WAIT = 3_000_000_000L;

    private final Logger output = Logger.getLogger(FoundingExchange.class.getName());
    private final List<String> errors = new ArrayList<>();
    private long now;
    private Disk disk;
    private BootGuard guard;
    private FoundingExchange exchange;

    @BeforeEach
    void refuseAndRestart(@TempDir Path directory) throws IOException {
        Thread test = Thread.currentThread();
        output.setFilter(
                line -> !Thread.currentThread().equals(test) || errors.add(line.getMessage()));
        disk = FileDisk.open(directory);
        start();
        exchange.onRefused(PEER, HandshakeErrors.otherIncarnation(SELF, 8, 9), new Headers());
        assertThat(errors.removeFirst()).contains("member 2 has lost its data");
        start();
    }

    @AfterEach
    void close() throws IOException {
        output.setFilter(null);
        disk.close();
    }

    private void start() throws IOException {
        guard = BootGuard.open(disk, Identity.expected(7, SELF, 9, ""), () -> 5, () -> now);
        guard.updateLatest(Members.of(PEER, SELF));
        guard.updateStatus(true, false);
        exchange =
                new FoundingExchange(
                        guard,
                        new PeerDirectory(
                                TestTransport.settings(2, 1, 1, 1),
                                TestTransport.WARNINGS,
                                () -> now));
        exchange.begin();
    }

    @Test
    void logsNoErrorIfItWasReadmittedMeanwhile() {
        Ruling ruling =
                new Ruling.Readmitted(
                        new Readmission(1, 9, new Boot(1, 5), true), new LogPosition(5, 1));
        exchange.onUnreachable(PEER, 0);
        now = AFTER_THE_WAIT;
        exchange.onRefused(
                PEER, BootExchange.describe(SELF, ruling, 8, 9), BootExchange.trailers(ruling));
        assertThat(guard.onRuling(ruling)).isTrue();
        exchange.onUnreachable(PEER, 0);
        assertThat(errors).isEmpty();
    }

    @Test
    void logsTheStoredRefusalIfNoPeerAnswers() {
        now = AFTER_THE_WAIT;
        exchange.onUnreachable(PEER, 0);
        assertThat(errors).singleElement().asString().contains("member 2 has lost its data");
    }
}
