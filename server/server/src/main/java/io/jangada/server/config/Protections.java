package io.jangada.server.config;

import java.util.List;
import java.util.stream.Stream;

/**
 * Refuses what a slip leaves of a setting that protects a member or decides its cluster: the empty
 * value of an unset shell variable, or an option without the flag that it belongs to.
 */
final class Protections {
    /**
     * Settings that count only together with one of {@code enablers}.
     *
     * @param enablers empty if the settings always count
     */
    private record Feature(List<Flag<?>> enablers, List<Flag<?>> settings) {
        boolean isEnabled(Flags flags) {
            return enablers.isEmpty() || enablers.stream().anyMatch(flag -> isChanged(flags, flag));
        }
    }

    /** Leaving one of these out makes a member less safe, without any error. */
    private static final List<Feature> PROTECTIONS =
            List.of(
                    new Feature(
                            List.of(),
                            List.of(
                                    ServerFlags.CONFIG_FILE,
                                    ServerFlags.SECURE,
                                    ServerFlags.BACKUP_TO,
                                    ServerFlags.AUDIT_LOG_PATH)),
                    new Feature(
                            List.of(ServerFlags.CERT_FILE, ServerFlags.AUTO_TLS),
                            List.of(
                                    ServerFlags.TRUSTED_CA_FILE,
                                    ServerFlags.CLIENT_CERT_AUTH,
                                    ServerFlags.CLIENT_CRL_FILE,
                                    ServerFlags.CLIENT_CERT_ALLOWED_CN,
                                    ServerFlags.CLIENT_CERT_ALLOWED_HOSTNAME,
                                    ServerFlags.TLS_MIN_VERSION)),
                    new Feature(
                            List.of(ServerFlags.PEER_CERT_FILE, ServerFlags.PEER_AUTO_TLS),
                            List.of(
                                    ServerFlags.PEER_TRUSTED_CA_FILE,
                                    ServerFlags.PEER_CLIENT_CERT_AUTH,
                                    ServerFlags.PEER_CRL_FILE,
                                    ServerFlags.PEER_CERT_ALLOWED_CN,
                                    ServerFlags.PEER_CERT_ALLOWED_HOSTNAME)),
                    new Feature(
                            List.of(ServerFlags.BACKUP_TO), List.of(ServerFlags.BACKUP_KEY_FILE)),
                    new Feature(
                            List.of(ServerFlags.FOLLOW_CACERT),
                            List.of(ServerFlags.FOLLOW_CACERT)));

    /** An empty one of these is harmless or checked below, but a second value would undo it. */
    private static final List<Flag<?>> RESTRICTIONS =
            List.of(
                    ServerFlags.AUTH_TOKEN,
                    ServerFlags.CIPHER_SUITES,
                    ServerFlags.CORS,
                    ServerFlags.FOLLOW,
                    ServerFlags.HOST_WHITELIST,
                    ServerFlags.STATUS_REQUIRES_LOGIN);

    /** Without one of these, a new member starts another cluster than the intended one. */
    private static final List<Flag<?>> FOUNDING =
            List.of(
                    ServerFlags.NAME,
                    ServerFlags.DATA_DIR,
                    ServerFlags.INITIAL_CLUSTER,
                    ServerFlags.INITIAL_CLUSTER_STATE,
                    ServerFlags.KUBERNETES_STATEFULSET,
                    ServerFlags.FOLLOW);

    private static final List<Feature> OPTIONS =
            List.of(
                    options(ServerFlags.BACKUP_TO, "backup-(?!to|format).*"),
                    options(ServerFlags.AUDIT_LOG_PATH, "audit-log-(?!path).*"),
                    options(ServerFlags.KUBERNETES_STATEFULSET, "kubernetes-credentials"));

    private Protections() {}

    private static Feature options(Flag<?> enabler, String names) {
        return new Feature(
                List.of(enabler),
                KnownFlags.supported().filter(flag -> flag.name().matches(names)).toList());
    }

    static Stream<Flag<?>> all() {
        return PROTECTIONS.stream().flatMap(feature -> feature.settings.stream());
    }

    /** Whether a later flag may give the setting another value. */
    static boolean mayBeReplaced(String name) {
        return Stream.concat(all(), RESTRICTIONS.stream())
                .noneMatch(flag -> flag.name().equals(name));
    }

    /**
     * @param hasMember whether the data directory has already decided the member's cluster
     */
    static void check(Flags flags, boolean hasMember, List<String> warnings)
            throws StartupException {
        for (Feature feature : PROTECTIONS) {
            if (feature.isEnabled(flags)) {
                refuseEmpty(flags, feature.settings);
            }
        }
        for (Flag<?> flag : all().toList()) {
            if (flags.isSet(flag) && flags.list(flag).isEmpty()) {
                // etcd would admit no certificate, and an empty list admits every one.
                throw new StartupException(flag + " has only empty items; correct or remove it");
            }
        }
        if (!hasMember) {
            refuseEmpty(flags, FOUNDING);
        }
        for (Feature feature : OPTIONS) {
            Flag<?> enabler = feature.enablers.getFirst();
            for (Flag<?> option : feature.settings) {
                if (feature.isEnabled(flags) || !isChanged(flags, option)) {
                    continue;
                }
                String line = option + " has no effect without " + enabler;
                if (!hasMember || !FOUNDING.contains(enabler)) {
                    throw new StartupException(line + "; set both or neither");
                }
                warnings.add(line);
            }
        }
    }

    private static boolean isChanged(Flags flags, Flag<?> flag) {
        return !new Setting(flag.name(), flags.text(flag), "")
                .hasSameValue(new Setting(flag.name(), flag.defaultValue(), ""));
    }

    private static void refuseEmpty(Flags flags, List<Flag<?>> settings) throws StartupException {
        for (Flag<?> flag : settings) {
            String origin = flags.sources().empty().get(flag.name());
            if (origin != null) {
                throw new StartupException(
                        origin
                                + " is empty, as if from an unset variable; give it a value or"
                                + " remove it");
            }
        }
    }
}
