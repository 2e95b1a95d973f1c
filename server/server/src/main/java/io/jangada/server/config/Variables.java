package io.jangada.server.config;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads the server's settings from the environment. Other programs share it, so an unknown variable
 * is refused only if it may be meant as a setting.
 */
public final class Variables {
    private static final String PREFIX = "ETCD_";
    private static final List<String> PRODUCTS = List.of("etcd", "jangada");

    /**
     * The variables of etcd's tools and of the programs that they run, and those that Kubernetes
     * and Docker define for a service.
     */
    private static final Pattern FOREIGN =
            Pattern.compile(
                    "ETCD([CU]TL|_LOCK|_WATCH)_.*|.*_(SERVICE_(HOST|PORT.*)|PORT(_\\d+_(TCP|UDP|SCTP).*)?)");

    /** The variables of Jangada's other parts that have a critical word. */
    private static final Pattern OWN =
            Pattern.compile(
                    "JANGADA_(RAFT_.*|S3_SSE(_KMS_KEY_ID)?|MEMBERSHIP_DIR|DEFAULT_DATA_DIR)");

    /** A name's first word and the rest, after what an editor or a shell script put before them. */
    private static final Pattern WORDS =
            Pattern.compile("(?is)[^a-z0-9]*(?:export\\s+)?(etcd|jangada|[a-z]+)([^0-9].*)");

    /** An unknown variable with one of these after a product may protect or locate data. */
    private static final Pattern CRITICAL_WORD =
            Pattern.compile(
                    "allowed|audit|auth|backup|cert|cipher|cluster|conf|data|discovery|follow|https"
                        + "|jwt|listen|login|password|secur|storage|tls|token|trust|whitelist"
                        + "|(?<![a-z])(ca|cors|crl|cn|db|dir|directory|key|sse|ssl|wal)(file|path)?(?![a-z])");

    /** Debian's etcd passes this variable's flags on to the member, and Jangada's unit does not. */
    private static final String DEBIAN_FLAGS = "DAEMON_ARGS";

    private static final Pattern FLAG = Pattern.compile("(?<!\\S)--([a-z-]+)");

    private Variables() {}

    /** Returns the settings among {@code environment}, with empty ones. */
    static List<Setting> parse(Map<String, String> environment) throws StartupException {
        List<Setting> settings = new ArrayList<>();
        for (var entry : new TreeMap<>(environment).entrySet()) {
            String flag = flagOf(entry.getKey());
            if (flag != null) {
                settings.add(withoutComment(flag, entry.getValue(), entry.getKey()));
            }
        }
        return settings;
    }

    /** systemd and Docker leave a comment of an environment file in the value before it. */
    private static Setting withoutComment(String flag, String text, String variable)
            throws StartupException {
        String value = text.replaceFirst("(?s)(^(?=#\\s)|\\s+)#.*", "");
        if (flag.equals("data-dir")) {
            return new Setting(flag, text, variable); // DataLocation looks whether it exists.
        }
        // Such a target may hold a backup, and such a password may be right.
        boolean isLiteral = flag.equals("backup-to") || flag.equals("follow-user");
        if (!value.equals(text)
                && (isLiteral || !text.substring(value.length()).matches("\\s*#(\\s.*)?\\s*"))) {
            throw new StartupException(
                    ("the # in %s may begin a comment or belong to the value; put a comment on its"
                                    + " own line, or give the value as --%s")
                            .formatted(variable, flag));
        }
        return new Setting(flag, value, variable);
    }

    /** Whether {@code variable} may be meant for a member. */
    public static boolean concernsServer(String variable) {
        return variable.startsWith(PREFIX)
                || resembledFlag(variable).isPresent()
                || hasCriticalWord(variable);
    }

    /**
     * Refuses each variable that may be a misspelt setting, unless that setting has the same value:
     * a script may pass a variable of its own to a flag.
     *
     * @param applied the settings in effect, by name
     */
    static void checkUnknown(
            Map<String, String> environment, Map<String, Setting> applied, List<String> warnings)
            throws StartupException {
        for (Map.Entry<String, String> entry : new TreeMap<>(environment).entrySet()) {
            String variable = entry.getKey();
            if (entry.getValue().isEmpty()
                    || flagOf(variable) != null
                    || FOREIGN.matcher(variable).matches()
                    || OWN.matcher(variable).matches()) {
                continue;
            }
            if (variable.startsWith(PREFIX) || variable.equals(DEBIAN_FLAGS)) {
                refuseLostFlags(variable, entry.getValue(), applied);
            }
            String unknown =
                    "environment variable " + visible(variable) + " is not a known setting";
            String flag = resembledFlag(variable).orElse(null);
            if (flag != null && !KnownFlags.isIgnored(flag)) {
                Setting set = applied.get(flag);
                if (set == null || !set.hasSameValue(new Setting(flag, entry.getValue(), ""))) {
                    throw new StartupException(
                            unknown + "; did you mean " + variableOf(flag) + "? If not, unset it");
                }
            } else if (flag == null && hasCriticalWord(variable)) {
                throw new StartupException(
                        unknown
                                + ", and may be meant to protect the member or to locate its data;"
                                + " correct or unset it");
            } else if (variable.startsWith(PREFIX)) {
                warnings.add(unknown);
            }
        }
    }

    /** A start script may have put the flags in a variable on the command line. */
    private static void refuseLostFlags(String variable, String text, Map<String, Setting> applied)
            throws StartupException {
        for (Matcher found = FLAG.matcher(text); found.find(); ) {
            String flag = KnownFlags.canonicalName(found.group(1));
            if (KnownFlags.isSupported(flag) && !applied.containsKey(flag)) {
                throw new StartupException(
                        "%s holds the flag --%s, which a member does not read there; set %s"
                                .formatted(visible(variable), flag, variableOf(flag)));
            }
        }
    }

    private static @Nullable String flagOf(String variable) {
        if (!variable.startsWith(PREFIX)) {
            return null;
        }
        String name = variable.substring(PREFIX.length()).toLowerCase(Locale.ROOT);
        String flag = KnownFlags.canonicalName(name.replace('_', '-'));
        return KnownFlags.isKnown(flag) ? flag : null;
    }

    private static String variableOf(String flag) {
        return PREFIX + flag.replace('-', '_').toUpperCase(Locale.ROOT);
    }

    private static Optional<String> resembledFlag(String variable) {
        Matcher words = WORDS.matcher(variable);
        return words.matches() && Spelling.nearest(words.group(1), PRODUCTS).isPresent()
                ? KnownFlags.nearest(words.group(2))
                : Optional.empty();
    }

    private static boolean hasCriticalWord(String variable) {
        Matcher words = WORDS.matcher(variable.toLowerCase(Locale.ROOT));
        return words.matches()
                && PRODUCTS.contains(words.group(1))
                && !words.group(2).matches("[cu]tl.*")
                && CRITICAL_WORD.matcher(words.group(2)).find();
    }

    /** A terminal shows neither a byte order mark nor a space at the end of a name. */
    private static String visible(String variable) {
        return Pattern.compile("[^\\p{Graph}]")
                .matcher(variable)
                .replaceAll(found -> "<U+%04X>".formatted(found.group().codePointAt(0)));
    }
}
