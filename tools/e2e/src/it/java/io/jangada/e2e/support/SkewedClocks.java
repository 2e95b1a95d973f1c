package io.jangada.e2e.support;

import io.jangada.testing.Await;
import io.jangada.testing.Tools;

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
 * Wraps an environment so that each member's wall clock can be shifted by itself, with libfaketime.
 * Monotonic clocks and timed waits are not affected.
 */
public final class SkewedClocks implements MemberEnvironment {
    /** The dynamic loader replaces {@code $LIB} with the system's library directory. */
    private static final String LIBRARY = "/usr/$LIB/faketime/libfaketimeMT.so.1";

    private static final Duration TOLERANCE = Duration.ofMinutes(1);

    private final MemberEnvironment environment;
    private Path directory = Path.of("");

    public SkewedClocks(MemberEnvironment environment) {
        this.environment = environment;
    }

    @Override
    public void open(Path parent) {
        Tools.require("faketime");
        directory = parent;
        for (int i = 0; i < EndToEndCluster.MEMBERS; i++) {
            setOffset(i, 0);
        }
        environment.open(parent);
    }

    /** Sets a member's clock {@code seconds} ahead of the real time. */
    public void setOffset(int member, int seconds) {
        try {
            Path next = Files.writeString(directory.resolve("next"), "%+d".formatted(seconds));
            Files.move(next, file(member), StandardCopyOption.ATOMIC_MOVE);
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    private Path file(int member) {
        return directory.resolve(EndToEndCluster.name(member) + ".clock");
    }

    /** Like {@link #setOffset}, but waits until the member's clock shows the change. */
    public void jump(int member, TestProcess process, int seconds) {
        setOffset(member, seconds);
        Await.until(
                "the clock of " + EndToEndCluster.name(member) + " leaps",
                () ->
                        Duration.between(Instant.now().plusSeconds(seconds), process.clock())
                                        .abs()
                                        .compareTo(TOLERANCE)
                                < 0);
    }

    @Override
    public String host(int member) {
        return environment.host(member);
    }

    @Override
    public Path data(int member) {
        return environment.data(member);
    }

    @Override
    public List<String> commandPrefix(int member) {
        List<String> command = new ArrayList<>(environment.commandPrefix(member));
        command.addAll(List.of("env", "LD_PRELOAD=" + LIBRARY));
        command.add("FAKETIME_TIMESTAMP_FILE=" + file(member));
        // Read the file once per second instead of on every clock access.
        command.add("FAKETIME_CACHE_DURATION=1");
        command.add("FAKETIME_DONT_FAKE_MONOTONIC=1");
        // This workaround for old systems makes waits end too early on others.
        command.add("FAKETIME_FORCE_MONOTONIC_FIX=0");
        command.add("NO_FAKE_STAT=1");
        return command;
    }

    @Override
    public void close() {
        environment.close();
    }
}
