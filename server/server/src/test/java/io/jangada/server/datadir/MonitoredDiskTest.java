package io.jangada.server.datadir;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.node.storage.Disk;
import io.jangada.server.config.Flags;
import io.jangada.server.config.LogSettings;
import io.jangada.server.member.Logging;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;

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

        new MonitoredDisk(device, () -> 0, () -> {})
                .readUncached("file", 0, ByteBuffer.allocate(1));

        assertThat(calls).containsExactly("readUncached");
    }

    @Test
    @SuppressWarnings("SystemOut")
    void logsOnceThatRenamesFindNoRoomAndThatTheyDoAgain(@TempDir Path folder) throws Exception {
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
        Disk disk = new MonitoredDisk(device, () -> 0, () -> {});
        Path file = folder.resolve("member.log");
        Flags flags = Flags.read(List.of("--log-outputs=" + file), Map.of());
        Logging.apply(LogSettings.of(flags), System.out, System.err);
        try {
            for (int attempt = 0; attempt < 2; attempt++) {
                assertThatThrownBy(() -> disk.rename("a", "b")).isInstanceOf(Disk.NoSpace.class);
            }
            full.set(false);
            disk.rename("a", "b");
            Logging.flush();
        } finally {
            Logging.reset();
        }

        assertThat(Files.readAllLines(file))
                .filteredOn(line -> line.contains("a rename"))
                .satisfiesExactly(
                        line -> assertThat(line).contains("the disk is full"),
                        line -> assertThat(line).contains("has room again"));
    }

    @Test
    void releasesReserveWhenLogWriteFindsNoRoom() {
        IOException full = new Disk.NoSpace("no space left", null);
        InvocationHandler writes =
                (_, _, arguments) -> {
                    ((Disk.Completion) arguments[1]).done(full);
                    return null;
                };
        Class<?>[] types = {Disk.class};
        Disk device = (Disk) Proxy.newProxyInstance(Disk.class.getClassLoader(), types, writes);
        List<Object> events = new ArrayList<>();

        new MonitoredDisk(device, () -> 0, () -> events.add("released"))
                .submit(new Disk.Operation.Write("vote", List.of()), events::add);

        assertThat(events).containsExactly("released", full);
    }

    /** A default method would silently replace that of the real disk. */
    @Test
    void inheritsNoDefaultMethod() {
        assertThat(MonitoredDisk.class.getMethods()).noneMatch(Method::isDefault);
    }
}
