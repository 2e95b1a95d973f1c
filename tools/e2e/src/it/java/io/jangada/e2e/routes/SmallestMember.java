package io.jangada.e2e.routes;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.e2e.support.JangadaCommand;
import io.jangada.e2e.support.MetricsScraper;
import io.jangada.e2e.support.TestProcess;
import io.jangada.frontend.memory.MemoryBudget;
import io.jangada.frontend.memory.MemoryKind;
import io.jangada.testing.FreePorts;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** A cluster of one member, which the launcher starts with the smallest memory budget. */
final class SmallestMember implements AutoCloseable {
    private final int port;
    private final TestProcess process;

    SmallestMember(Path folder, List<String> commandPrefix, String jvmOptions) {
        List<Integer> ports = FreePorts.free(2);
        port = ports.getFirst();
        String peer = "http://127.0.0.1:" + ports.getLast();
        List<String> command = new ArrayList<>(commandPrefix);
        command.addAll(
                List.of(
                        "env",
                        "JANGADA_JAVA_OPTS=-Djangada.stopAtEndOfInput=true " + jvmOptions,
                        JangadaCommand.launcher().toString(),
                        "server",
                        "--memory-budget-bytes=" + MemoryBudget.BYTES_MIN,
                        "--bcrypt-cost=4",
                        "--name=m",
                        "--data-dir=" + folder.resolve("m"),
                        "--listen-client-urls=http://" + endpoint(),
                        "--advertise-client-urls=http://" + endpoint(),
                        "--listen-peer-urls=" + peer,
                        "--initial-advertise-peer-urls=" + peer,
                        "--initial-cluster=m=" + peer));
        process = TestProcess.start(folder.resolve("m.log"), command);
        process.awaitLine("ready to serve client requests");
    }

    String endpoint() {
        return "127.0.0.1:" + port;
    }

    InetSocketAddress address() {
        return new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), port);
    }

    /** Returns the memory account's use by kind, which includes the call that asks for it. */
    Map<MemoryKind, Long> usedBytes() {
        Map<MemoryKind, Long> used = new TreeMap<>();
        for (MemoryKind kind : MemoryKind.values()) {
            used.put(
                    kind,
                    MetricsScraper.read(
                            endpoint(),
                            "jangada_memory_used_bytes{kind=\"" + kind.label() + "\"}"));
        }
        return used;
    }

    long peakResidentBytes() throws IOException {
        String status = Files.readString(Path.of("/proc/" + process.pid(), "status"));
        return Long.parseLong(status.replaceAll("(?s).*VmHWM:\\s*([0-9]+) kB.*", "$1")) << 10;
    }

    /** Kills the member, and fails if it had stopped or run out of memory before. */
    @Override
    public void close() {
        boolean alive = process.isAlive();
        process.close();
        assertThat(alive)
                .as("the member is alive; its log ends with%n%s", process.logTail())
                .isTrue();
        assertThat(process.log().lines())
                .noneMatch(line -> line.matches(".*(OutOf(Direct)?MemoryError|LEAK:).*"));
    }
}
