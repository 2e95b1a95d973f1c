package io.jangada.testing;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** A real etcd with one member, as the reference for what tests expect of Jangada. */
public final class EtcdProcess implements AutoCloseable {
    private final Process process;
    private final Path log;

    private EtcdProcess(Process process, Path log) {
        this.process = process;
        this.log = log;
    }

    /** Starts etcd and waits until it serves. The same ports give the same ids. */
    public static EtcdProcess start(Path directory, int clientPort, int peerPort, String... flags)
            throws IOException {
        Tools.require("etcd");
        String client = "http://127.0.0.1:" + clientPort;
        String peer = "http://127.0.0.1:" + peerPort;
        List<String> command =
                new ArrayList<>(
                        List.of(
                                "etcd",
                                "--name=one",
                                "--bcrypt-cost=4",
                                // Even a sole member waits for an election timeout before it
                                // serves.
                                "--heartbeat-interval=20",
                                "--election-timeout=100",
                                "--data-dir=" + directory.resolve("data"),
                                "--listen-client-urls=" + client,
                                "--advertise-client-urls=" + client,
                                "--listen-peer-urls=" + peer,
                                "--initial-advertise-peer-urls=" + peer,
                                "--initial-cluster=one=" + peer));
        command.addAll(List.of(flags));
        Path log = directory.resolve("log");
        Process process =
                new ProcessBuilder(command)
                        .redirectErrorStream(true)
                        .redirectOutput(log.toFile())
                        .start();
        EtcdProcess etcd = new EtcdProcess(process, log);
        if (!Await.within(
                        Await.TIMEOUT,
                        () ->
                                !process.isAlive()
                                        || etcd.log().contains("ready to serve client requests"))
                || !process.isAlive()) {
            etcd.close();
            throw new AssertionError("etcd did not start: " + etcd.log());
        }
        return etcd;
    }

    private String log() {
        try {
            return Files.readString(log, StandardCharsets.ISO_8859_1);
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    /** Stops etcd cleanly, so that its database holds every write. */
    public void stop() {
        process.destroy();
        process.onExit().join();
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }
}
