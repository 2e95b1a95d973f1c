package io.jangada.server.member;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;

import io.jangada.server.config.Flags;
import io.jangada.server.config.LogSettings;
import io.jangada.server.config.StartupException;
import io.jangada.server.process.ServerOutput;
import io.netty.handler.codec.DecoderException;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.bridge.SLF4JBridgeHandler;

import java.io.PrintStream;
import java.lang.System.Logger.Level;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.logging.Handler;

import javax.net.ssl.SSLException;

/** The log follows its level, format and output settings. */
@SuppressWarnings("SystemOut")
final class LoggingTest {
    @TempDir private Path folder;

    private static void set(String... flags) throws StartupException {
        Logging.apply(LogSettings.of(Flags.read(List.of(flags), Map.of())), System.out, System.err);
    }

    @AfterEach
    void resetLogging() {
        Logging.reset();
    }

    @Test
    void writesJsonLinesWhenConfigured() throws Exception {
        Path file = folder.resolve("logs/member.log");
        set("--log-format=json", "--log-outputs=stderr," + file, "--log-level=warn");
        System.Logger log = System.getLogger("io.jangada.server.member.MemberServer");
        log.log(Level.INFO, "filtered");
        log.log(Level.WARNING, "\"quoted\"", new IllegalStateException("why"));
        Logging.flush();
        List<String> lines = Files.readAllLines(file);
        assertThat(lines).hasSize(1);
        JsonObject line = JsonParser.parseString(lines.getFirst()).getAsJsonObject();
        assertThat(line.get("level").getAsString()).isEqualTo("warn");
        assertThat(line.get("msg").getAsString()).isEqualTo("\"quoted\"");
        assertThat(line.get("caller").getAsString()).isEqualTo("MemberServer");
        assertThat(line.get("error").getAsString()).isEqualTo("why");
        assertThat(line.get("ts").getAsString()).matches("[0-9-]+T[0-9:.]+Z");
    }

    @Test
    void omitsTlsErrorsCausedByClients() throws Exception {
        Path file = folder.resolve("member.log");
        set("--log-outputs=" + file);
        Logger library = LoggerFactory.getLogger("io.netty.channel.DefaultChannelPipeline");
        library.warn("from a client", new DecoderException(new SSLException("not allowed")));
        library.warn("our own fault", new DecoderException(new IllegalStateException("why")));
        Logging.flush();
        assertThat(Files.readString(file)).contains("our own fault").doesNotContain("a client");
    }

    @Test
    void unwritableLogFileFailsTheStart() {
        assertThatThrownBy(() -> set("--log-outputs=" + folder))
                .isInstanceOf(StartupException.class)
                .hasMessageStartingWith("--log-outputs: " + folder + " cannot be written");
    }

    @Test
    void levelAppliesToLibrariesAndHeldEvents() throws Exception {
        Path file = folder.resolve("member.log");
        Logging.hold();
        System.Logger log = System.getLogger("io.jangada.server.config.SecurityConfig");
        log.log(Level.WARNING, "held warning");
        log.log(Level.ERROR, "held error");
        set("--log-outputs=" + file, "--log-level=error");
        LoggerFactory.getLogger("io.netty.Library").warn("library warning");
        Logging.flush();
        assertThat(Files.readString(file)).contains("held error").doesNotContain("warning");
    }

    @Test
    void findsTheLogSettingsAmongInvalidFlags() throws Exception {
        LogSettings expected = new LogSettings("info", true, List.of("stdout"));
        List<String> arguments =
                List.of("--nmae=x", "-log-format", "json", "--log-level=loud", "--config-file=/no");
        assertThat(
                        ServerOutput.settingsDespiteErrors(
                                arguments, Map.of("ETCD_LOG_OUTPUTS", "stdout")))
                .isEqualTo(expected);

        Path yaml = folder.resolve("member.yaml");
        Files.writeString(yaml, "log-format: json\nlog-outputs: [stdout]\nlog-level: loud\n");
        assertThat(ServerOutput.settingsDespiteErrors(List.of("--config-file=" + yaml), Map.of()))
                .isEqualTo(expected);
    }

    @Test
    void capturesPrintedTextJavaUtilLoggingAndUncaughtExceptions() throws Exception {
        Path file = folder.resolve("member.log");
        PrintStream stdout = System.out;
        PrintStream stderr = System.err;
        Thread.UncaughtExceptionHandler uncaught = Thread.getDefaultUncaughtExceptionHandler();
        Handler[] handlers = java.util.logging.Logger.getLogger("").getHandlers();
        try {
            ServerOutput output = new ServerOutput(List.of());
            output.capture();
            System.out.println("printed early");
            output.configure(new LogSettings("info", true, List.of(file.toString())));
            System.err.println("printed later");
            java.util.logging.Logger.getLogger("io.grpc.Library").warning("from a library");
            Runnable failing =
                    () -> {
                        throw new IllegalStateException("on purpose");
                    };
            Thread.ofPlatform().name("worker").start(failing).join();
            Logging.flush();
        } finally {
            System.setOut(stdout);
            System.setErr(stderr);
            Thread.setDefaultUncaughtExceptionHandler(uncaught);
            SLF4JBridgeHandler.uninstall();
            List.of(handlers).forEach(java.util.logging.Logger.getLogger("")::addHandler);
        }
        assertThat(Files.readAllLines(file))
                .map(line -> JsonParser.parseString(line).getAsJsonObject())
                .map(line -> line.get("msg").getAsString())
                .containsSubsequence(
                        "printed early", "printed later", "from a library", "thread worker failed");
        assertThat(Files.readString(file)).contains("on purpose").doesNotContain("Exception");
    }
}
