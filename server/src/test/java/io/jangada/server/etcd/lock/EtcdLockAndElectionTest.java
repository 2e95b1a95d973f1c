package io.jangada.server.etcd.lock;

import io.grpc.Channel;
import io.jangada.server.support.RealEtcd;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.Objects;

/** Runs the lock and election tests against a real etcd, to confirm their expectations. */
final class EtcdLockAndElectionTest extends LockAndElectionContract {
    @TempDir Path directory;
    private @Nullable RealEtcd etcd;

    @BeforeEach
    void startEtcd() throws Exception {
        etcd = RealEtcd.start(directory);
    }

    @AfterEach
    void stop() {
        if (etcd != null) {
            etcd.close();
        }
    }

    @Override
    Channel channel() {
        return Objects.requireNonNull(etcd).channel();
    }
}
