package io.jangada.server.datadir;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.node.storage.Disk;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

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

    /** A default method would silently replace that of the real disk. */
    @Test
    void inheritsNoDefaultMethod() {
        assertThat(MonitoredDisk.class.getMethods()).noneMatch(Method::isDefault);
    }
}
