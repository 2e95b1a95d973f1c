package io.jangada.server.datadir;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.node.storage.Disk;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.logging.Level;
import java.util.logging.Logger;

final class MonitoredDiskTest {
    @Test
    void passesOnAnUncachedRead() throws IOException {
        List<String> calls = new ArrayList<>();
        InvocationHandler recorder =
                (_, method, _) -> {
                    calls.add(method.getName());
                    return 1;
                };
        Class<?>[] types = {Disk.class};
        Disk device = (Disk) Proxy.newProxyInstance(Disk.class.getClassLoader(), types, recorder);

        new MonitoredDisk(device, () -> 0).readUncached("file", 0, ByteBuffer.allocate(1));

        assertThat(calls).containsExactly("readUncached");
    }

    @Test
    void logsOnceThatRenamesFindNoRoomAndThatTheyDoAgain() throws IOException {
        AtomicBoolean full = new AtomicBoolean(true);
        InvocationHandler renames =
                (_, _, _) -> {
                    if (full.get()) {
                        throw new Disk.NoSpace("no space left", null);
                    }
                    return null;
                };
        Class<?>[] types = {Disk.class};
        Disk device = (Disk) Proxy.newProxyInstance(Disk.class.getClassLoader(), types, renames);
        Disk disk = new MonitoredDisk(device, () -> 0);
        List<Level> levels = new ArrayList<>();
        Logger logger = Logger.getLogger(MonitoredDisk.class.getName());
        logger.setLevel(Level.INFO);
        logger.setFilter(line -> !levels.add(line.getLevel()));
        try {
            for (int attempt = 0; attempt < 2; attempt++) {
                assertThatThrownBy(() -> disk.rename("a", "b")).isInstanceOf(Disk.NoSpace.class);
            }
            full.set(false);
            disk.rename("a", "b");
        } finally {
            logger.setFilter(null);
            logger.setLevel(null);
        }

        assertThat(levels).containsExactly(Level.WARNING, Level.INFO);
    }

    /** A default method would silently replace that of the real disk. */
    @Test
    void inheritsNoDefaultMethod() {
        assertThat(MonitoredDisk.class.getMethods()).noneMatch(Method::isDefault);
    }
}
