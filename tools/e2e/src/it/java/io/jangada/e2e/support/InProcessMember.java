package io.jangada.e2e.support;

import io.jangada.client.Client;
import io.jangada.frontend.memory.MemoryBudget;
import io.jangada.node.Stop;
import io.jangada.server.config.Flags;
import io.jangada.server.config.StartupException;
import io.jangada.server.datadir.ConfigLoader;
import io.jangada.server.member.MemberSupervisor;
import io.jangada.testing.FreePorts;

import org.jspecify.annotations.Nullable;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** One life of a member with its supervisor, in this JVM. It records what would end the process. */
public final class InProcessMember implements AutoCloseable {
    private final Client client;
    private @Nullable MemberSupervisor supervisor;
    private volatile @Nullable String lastLine;
    private volatile boolean ready;
    private volatile String notReadyLine = "";

    public InProcessMember(Path data, List<Integer> peerPorts, int index, List<String> flags) {
        String url = url(FreePorts.free());
        client = Client.builder().endpoints(List.of(url)).timeout(Duration.ofSeconds(2)).build();
        List<String> cluster = new ArrayList<>();
        peerPorts.forEach(port -> cluster.add("m" + cluster.size() + "=" + url(port)));
        List<String> arguments = new ArrayList<>(flags);
        arguments.addAll(
                List.of(
                        "--name=m" + index,
                        "--data-dir=" + data,
                        "--listen-client-urls=" + url,
                        "--advertise-client-urls=" + url,
                        "--listen-peer-urls=" + url(peerPorts.get(index)),
                        "--initial-advertise-peer-urls=" + url(peerPorts.get(index)),
                        "--initial-cluster=" + String.join(",", cluster),
                        "--heartbeat-interval=30",
                        "--election-timeout=300"));
        try {
            MemberSupervisor started =
                    new MemberSupervisor(
                            ConfigLoader.load(Flags.read(arguments, Map.of())),
                            MemoryBudget.ofJvm(),
                            new RecordingStop());
            supervisor = started;
            Thread.ofPlatform().daemon().start(() -> run(started));
        } catch (StartupException failed) {
            lastLine = failed.userMessage();
        }
    }

    private final class RecordingStop implements Stop {
        @Override
        public void fatal(String reason, @Nullable Throwable cause) {
            lastLine = reason + ": " + cause;
        }

        @Override
        public void removed(String reason) {
            lastLine = reason;
        }
    }

    private static String url(int port) {
        return "http://127.0.0.1:" + port;
    }

    private void run(MemberSupervisor started) {
        try {
            started.run(line -> notReadyLine = line, () -> ready = true);
        } catch (StartupException | InterruptedException ended) {
            lastLine = ended.toString();
        }
    }

    public Client client() {
        return client;
    }

    public boolean isRefused() {
        return notReadyLine.contains("directory is refused") && !ready;
    }

    /** What the member has last told its operator. */
    public String advice() {
        String last = lastLine;
        return last == null ? notReadyLine : last;
    }

    public boolean wasReady() {
        return ready;
    }

    /** Why the member has refused to start or has stopped; null while it runs. */
    public @Nullable String lastLine() {
        return lastLine;
    }

    @Override
    public void close() {
        client.close();
        if (supervisor != null) {
            supervisor.close();
        }
    }
}
