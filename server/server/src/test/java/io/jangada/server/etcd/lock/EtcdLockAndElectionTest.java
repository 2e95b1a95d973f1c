package io.jangada.server.etcd.lock;

import io.grpc.Channel;
import io.jangada.server.support.RealEtcd;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.Objects;

/** Runs the lock and election tests against a real etcd, to confirm their expectations. */
final class EtcdLockAndElectionTest extends LockAndElectionContract {

    private @Nullable RealEtcd etcd;

    @BeforeAll
    void startEtcd(@TempDir Path directory) throws Exception {
        etcd = RealEtcd.start(directory);
    }

    @AfterAll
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
