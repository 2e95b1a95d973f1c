package io.jangada.server.it;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/**
 * Members whose wall clocks can be set, each by itself, wherever they live. Their monotonic clocks
 * stay as they are, and so does how long they wait.
 */
final class FalseClocks implements Site {
    /** The loader puts the system's own folder for libraries in place of {@code $LIB}. */
    private static final String LIBRARY = "/usr/$LIB/faketime/libfaketimeMT.so.1";

    private static final Duration TOLERANCE = Duration.ofMinutes(1);

    private final Site site;
    private Path directory = Path.of("");

    FalseClocks(Site site) {
        this.site = site;
    }

    @Override
    public void open(Path parent) {
        Program.require("faketime");
        directory = parent;
        for (int i = 0; i < Cluster.MEMBERS; i++) {
            set(i, 0);
        }
        site.open(parent);
    }

    /** A member's clock is so many seconds ahead of ours from now on. */
    void set(int member, int seconds) {
        try {
            Path next = Files.writeString(directory.resolve("next"), "%+d".formatted(seconds));
            Files.move(next, file(member), StandardCopyOption.ATOMIC_MOVE);
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    private Path file(int member) {
        return directory.resolve(Cluster.name(member) + ".clock");
    }

    /** The same, once the member's clock shows it. */
    void leap(int member, Program process, int seconds) {
        set(member, seconds);
        Await.until(
                "the clock of " + Cluster.name(member) + " leaps",
                () ->
                        Duration.between(Instant.now().plusSeconds(seconds), process.clock())
                                        .abs()
                                        .compareTo(TOLERANCE)
                                < 0);
    }

    @Override
    public String host(int member) {
        return site.host(member);
    }

    @Override
    public Path data(int member) {
        return site.data(member);
    }

    @Override
    public List<String> inside(int member) {
        List<String> command = new ArrayList<>(site.inside(member));
        command.addAll(List.of("env", "LD_PRELOAD=" + LIBRARY));
        command.add("FAKETIME_TIMESTAMP_FILE=" + file(member));
        // It reads the file once a second, and otherwise at each look at any clock.
        command.add("FAKETIME_CACHE_DURATION=1");
        command.add("FAKETIME_DONT_FAKE_MONOTONIC=1");
        // What it repairs in old systems makes waits end too early in others.
        command.add("FAKETIME_FORCE_MONOTONIC_FIX=0");
        command.add("NO_FAKE_STAT=1");
        return command;
    }

    @Override
    public void close() {
        site.close();
    }
}
