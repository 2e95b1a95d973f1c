package io.jangada.server.process;

import io.jangada.frontend.log.UserText;
import io.jangada.server.config.Flags;
import io.jangada.server.config.LogSettings;
import io.jangada.server.config.ServerFlags;
import io.jangada.server.config.StartupException;
import io.jangada.server.log.LoggingOutputStream;
import io.jangada.server.member.Logging;

import org.slf4j.LoggerFactory;
import org.slf4j.bridge.SLF4JBridgeHandler;

import java.io.PrintStream;
import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/**
 * Makes all output of a server process obey {@code --log-outputs} and {@code --log-format}:
 * java.util.logging, the standard streams, uncaught exceptions, and a refusal to start.
 */
@SuppressWarnings("SystemOut")
public final class ServerOutput {
    private static final List<String> CONSOLE = List.of("stderr");

    /** The process's real streams, which {@link #capture} replaces in System. */
    private final PrintStream stdout = System.out;

    private final PrintStream stderr = System.err;

    private final List<String> arguments;
    private boolean configured;
    private boolean console;

    /** The output of a server that was started with {@code arguments}. */
    public ServerOutput(List<String> arguments) {
        this.arguments = List.copyOf(arguments);
    }

    /** Captures the output for the rest of the process, and holds it until {@link #configure}. */
    public void capture() {
        Logging.hold();
        SLF4JBridgeHandler.removeHandlersForRootLogger();
        SLF4JBridgeHandler.install();
        System.setOut(LoggingOutputStream.to(LoggerFactory.getLogger("stdout")::warn));
        System.setErr(LoggingOutputStream.to(LoggerFactory.getLogger("stderr")::warn));
        Thread.setDefaultUncaughtExceptionHandler(ServerOutput::logUncaught);
    }

    private static void logUncaught(Thread thread, Throwable thrown) {
        System.getLogger(ServerOutput.class.getName())
                .log(Level.ERROR, "thread " + thread.getName() + " failed", thrown);
    }

    /** Opens the log's outputs and writes what was held. */
    public void configure(LogSettings settings) throws StartupException {
        Logging.apply(settings, stdout, stderr);
        configured = true;
        console = !settings.json() && settings.outputs().equals(CONSOLE);
    }

    /**
     * Reports why the member does not start. If that is the only output of a default log, it has
     * the form of any other command's error.
     */
    public void reportStartFailure(String message) {
        if (!configured) {
            configureLeniently(settingsDespiteErrors(arguments, System.getenv()));
        }
        if (console && !Logging.hasLogged()) {
            stderr.println("jangada: " + UserText.escaped(message));
        } else {
            Logging.logLast(message);
        }
    }

    private void configureLeniently(LogSettings settings) {
        try {
            configure(settings);
        } catch (StartupException _) {
            configureLeniently(new LogSettings(settings.level(), settings.json(), CONSOLE));
        }
    }

    /** The format and the outputs that were asked for, even if other settings are invalid. */
    public static LogSettings settingsDespiteErrors(
            List<String> arguments, Map<String, String> environment) {
        return new LogSettings(
                "info",
                setting(ServerFlags.LOG_FORMAT.name(), arguments, environment).json(),
                setting(ServerFlags.LOG_OUTPUTS.name(), arguments, environment).outputs());
    }

    /** The default settings with only {@code flag} applied, if its value can be read. */
    private static LogSettings setting(
            String flag, List<String> arguments, Map<String, String> environment) {
        for (List<String> names :
                List.of(List.of(flag, ServerFlags.CONFIG_FILE.name()), List.of(flag))) {
            try {
                Flags flags = Flags.read(only(names, arguments), only(names, environment));
                TreeMap<String, String> value = new TreeMap<>(flags.values());
                value.keySet().retainAll(List.of(flag));
                return LogSettings.of(new Flags(value, List.of()));
            } catch (StartupException _) {
                // The configuration file may be the error, so the next attempt ignores it.
            }
        }
        return new LogSettings("info", false, CONSOLE);
    }

    private static List<String> only(List<String> names, List<String> arguments) {
        List<String> kept = new ArrayList<>();
        for (int i = 0; i < arguments.size(); i++) {
            String argument = arguments.get(i);
            String name = argument.replaceFirst("(?s)^--?([^=]*).*", "$1");
            if (argument.startsWith("-") && names.contains(name)) {
                boolean separateValue = !argument.contains("=") && i + 1 < arguments.size();
                kept.addAll(arguments.subList(i, i + (separateValue ? 2 : 1)));
            }
        }
        return kept;
    }

    private static Map<String, String> only(List<String> names, Map<String, String> environment) {
        Map<String, String> kept = new TreeMap<>(environment);
        kept.keySet()
                .retainAll(
                        names.stream()
                                .map(name ->
                                        "ETCD_" + name.replace('-', '_').toUpperCase(Locale.ROOT))
                                .toList());
        return kept;
    }
}
