package io.jangada.cli.args;

import io.jangada.api.internal.GoDuration;
import io.jangada.cli.text.ByteText;
import io.jangada.cli.text.CommandConsole;
import io.jangada.cli.text.CommandException;
import io.jangada.client.Client;
import io.jangada.client.internal.ClientTlsConfig;
import io.jangada.client.internal.Endpoint;

import org.jspecify.annotations.Nullable;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * The global flags of a command. Each comes from the command line, else from its {@code ETCDCTL_*}
 * variable, else from its default.
 *
 * @param user the user to log in as; null for none
 * @param token the token to send in place of a login; empty for none
 * @param commandTimeoutSet whether the user set the command timeout explicitly
 */
public record GlobalFlags(
        List<String> endpoints,
        @Nullable Login user,
        String token,
        ClientTlsConfig tls,
        Duration dialTimeout,
        Duration commandTimeout,
        boolean commandTimeoutSet,
        String format,
        boolean hex) {

    private static final String DEFAULT_ENDPOINT = "127.0.0.1:2379";

    private static final Duration TIMEOUT_MIN = Duration.ofMillis(1);
    private static final Duration COMMAND_TIMEOUT_MAX = Duration.ofDays(30 * 365);

    /** Netty takes this timeout as an int of milliseconds. */
    private static final Duration DIAL_TIMEOUT_MAX = Duration.ofMillis(Integer.MAX_VALUE);

    /**
     * The starts of the variables that say where a command connects and whom it trusts. They cover
     * the names of etcdctl's v2 API, such as {@code ETCDCTL_CA_FILE}.
     */
    private static final Map<String, String> FLAGS_BY_STEM =
            Map.of("etcdctlendpoint", "endpoints", "etcdctlca", "cacert", "etcdctlcert", "cert");

    private static final Pattern NON_LETTERS = Pattern.compile("[^a-z]");

    public static GlobalFlags of(CommandFlags flags, Map<String, String> environment) {
        refuseMisspeltVariables(flags, environment);
        String variable = environment.getOrDefault("ETCDCTL_ENDPOINTS", "");
        List<String> fallback =
                List.of((variable.isEmpty() ? DEFAULT_ENDPOINT : variable).split(","));
        return new GlobalFlags(
                endpoints(flags.list("--endpoints", fallback)),
                Login.of(
                        stringFlag("user", "", flags, environment),
                        stringFlag("password", "", flags, environment)),
                stringFlag("auth-jwt-token", "", flags, environment).strip(),
                tls(flags, environment),
                dialTimeout(stringFlag("dial-timeout", "2s", flags, environment)),
                commandTimeout(stringFlag("command-timeout", "5s", flags, environment)),
                !stringFlag("command-timeout", "", flags, environment).isEmpty(),
                stringFlag("write-out", "simple", flags, environment),
                booleanFlag("hex", false, flags, environment));
    }

    /** Without the setting, a command would go to localhost, or go there without TLS. */
    private static void refuseMisspeltVariables(
            CommandFlags flags, Map<String, String> environment) {
        new TreeMap<>(environment)
                .forEach((variable, value) -> {
                    String letters =
                            NON_LETTERS.matcher(variable.toLowerCase(Locale.ROOT)).replaceAll("");
                    FLAGS_BY_STEM.forEach((stem, flag) -> {
                        if (letters.startsWith(stem)
                                && !value.isEmpty()
                                && environment.getOrDefault(variableName(flag), "").isEmpty()
                                && !flags.isSet("--" + flag)) {
                            throw new CommandException(
                                    "unknown environment variable "
                                            + ByteText.of(variable)
                                            + "; set "
                                            + variableName(flag)
                                            + ", or unset it");
                        }
                    });
                });
    }

    /** etcdctl reads the list as CSV, so items may be quoted; templates leave empty ones. */
    private static List<String> endpoints(List<String> items) {
        List<String> endpoints =
                items.stream()
                        .map(item -> item.strip().replaceFirst("^\"(.*)\"$", "$1").strip())
                        .filter(item -> !item.isEmpty())
                        .toList();
        if (endpoints.isEmpty()) {
            throw new CommandException("the list in --endpoints or ETCDCTL_ENDPOINTS is empty");
        }
        return endpoints;
    }

    /** Zero or less means no limit, as in etcdctl. */
    private static Duration dialTimeout(String text) {
        Duration timeout = parseDuration("dial-timeout", text);
        return timeout.isPositive() ? clamp(timeout, DIAL_TIMEOUT_MAX) : DIAL_TIMEOUT_MAX;
    }

    private static Duration commandTimeout(String text) {
        Duration timeout = parseDuration("command-timeout", text);
        if (!timeout.isPositive()) {
            throw invalidDuration(
                    "command-timeout", text, ByteText.quote(text) + " is not positive");
        }
        return clamp(timeout, COMMAND_TIMEOUT_MAX);
    }

    private static Duration clamp(Duration timeout, Duration max) {
        return Duration.ofNanos(
                Math.clamp(timeout.toNanos(), TIMEOUT_MIN.toNanos(), max.toNanos()));
    }

    private static ClientTlsConfig tls(CommandFlags flags, Map<String, String> environment) {
        return new ClientTlsConfig(
                fileFlag("cacert", flags, environment),
                fileFlag("cert", flags, environment),
                fileFlag("key", flags, environment),
                booleanFlag("insecure-skip-tls-verify", false, flags, environment),
                !booleanFlag("insecure-transport", true, flags, environment));
    }

    /**
     * An empty flag, as from an unset shell variable, would turn TLS off. etcdctl refuses it too.
     */
    private static @Nullable Path fileFlag(
            String flag, CommandFlags flags, Map<String, String> environment) {
        String text = stringFlag(flag, "", flags, environment);
        if (text.isEmpty() && flags.isSet("--" + flag)) {
            throw new CommandException("empty string is passed to --" + flag + " option");
        }
        return optionalPath(text);
    }

    /**
     * Returns the user with a password, prompting for one. A token replaces the user, as in
     * etcdctl.
     */
    public @Nullable Login login(CommandConsole console) {
        return user == null || !token.isEmpty() ? null : user.promptForPassword(console);
    }

    /** Returns a client builder for these endpoints, with the TLS options applied. */
    public static Client.Builder clientBuilder(List<String> endpoints, ClientTlsConfig tls) {
        Client.Builder builder = Client.builder().endpoints(endpoints);
        if (tls.caCertificates() != null) {
            builder.caCertificates(tls.caCertificates());
        }
        if (tls.certificate() != null && tls.key() != null) {
            builder.certificate(tls.certificate(), tls.key());
        } else if ((tls.certificate() != null || tls.key() != null)
                && endpoints.stream().map(Endpoint::parse).anyMatch(tls::isEnabledFor)) {
            var _ = tls.context(); // Throws, and names the missing half of the pair.
        }
        if (tls.insecureSkipVerify()) {
            builder.insecureSkipVerify();
        }
        return tls.required() ? builder.requireTls() : builder;
    }

    public static @Nullable Path optionalPath(String text) {
        return text.isEmpty() ? null : Path.of(ByteText.decode(text));
    }

    /**
     * A user name and password.
     *
     * @param password null if the user has yet to be prompted for it
     */
    public record Login(String name, @Nullable String password) {
        public static @Nullable Login of(String user, String password) {
            int colon = user.indexOf(':');
            if (user.isEmpty()) {
                return null;
            }
            if (!password.isEmpty() || colon < 0) {
                return new Login(user, password.isEmpty() ? null : password);
            }
            return new Login(user.substring(0, colon), user.substring(colon + 1));
        }

        public void applyTo(Client.Builder builder) {
            builder.user(ByteText.decode(name), ByteText.decode(password == null ? "" : password));
        }

        public Login promptForPassword(CommandConsole console) {
            return password == null ? new Login(name, console.readPassword("Password: ")) : this;
        }
    }

    private static String stringFlag(
            String flag, String fallback, CommandFlags flags, Map<String, String> environment) {
        String text = environment.get(variableName(flag));
        return flags.text(
                "--" + flag, text == null || text.isEmpty() ? fallback : ByteText.of(text));
    }

    static boolean booleanFlag(
            String flag, boolean fallback, CommandFlags flags, Map<String, String> environment) {
        String text = environment.getOrDefault(variableName(flag), "");
        boolean enabled =
                switch (text) {
                    case "" -> fallback;
                    case "1", "t", "T", "true", "TRUE", "True" -> true;
                    case "0", "f", "F", "false", "FALSE", "False" -> false;
                    default ->
                            throw new CommandException(
                                    "invalid value "
                                            + ByteText.quote(ByteText.of(text))
                                            + " for "
                                            + variableName(flag)
                                            + ": expecting true or false");
                };
        return flags.isEnabled("--" + flag, enabled);
    }

    private static String variableName(String flag) {
        return "ETCDCTL_" + flag.replace('-', '_').toUpperCase(Locale.ROOT);
    }

    /** Parses a duration in Go's syntax, and reports an error in etcdctl's words. */
    private static Duration parseDuration(String flag, String text) {
        try {
            return GoDuration.parse(ByteText.decode(text));
        } catch (GoDuration.SyntaxException e) {
            throw invalidDuration(
                    flag, text, ByteText.of(e.getMessage() + " ") + ByteText.quote(text));
        }
    }

    private static CommandException invalidDuration(String flag, String text, String reason) {
        return new CommandException(
                CommandFlags.invalidArgumentMessage(text, "--" + flag, "time: " + reason));
    }

    /** Fails unless {@code --write-out} is one of {@code supported}. */
    public void requireFormat(String... supported) {
        if (!List.of(supported).contains(format())) {
            throw new CommandException(format() + " not supported as output format");
        }
    }
}
