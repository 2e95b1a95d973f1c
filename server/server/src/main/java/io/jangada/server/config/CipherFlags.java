package io.jangada.server.config;

import io.jangada.tls.Tls;

import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Pattern;

import javax.net.ssl.SSLContext;

/** Reads the flags that select the TLS versions and cipher suites. */
public final class CipherFlags {
    private static final String TLS_1_3 = "TLSv1.3";

    /** The suites of TLS 1.3, which are not configurable. */
    private static final List<String> TLS_1_3_SUITES =
            List.of(
                    "TLS_AES_128_GCM_SHA256",
                    "TLS_AES_256_GCM_SHA384",
                    "TLS_CHACHA20_POLY1305_SHA256");

    /** The suites that etcd knows and the JDK disables by default. */
    private static final List<String> LEGACY =
            List.of(
                    "TLS_RSA_WITH_RC4_128_SHA",
                    "TLS_RSA_WITH_3DES_EDE_CBC_SHA",
                    "TLS_RSA_WITH_AES_128_CBC_SHA",
                    "TLS_RSA_WITH_AES_256_CBC_SHA",
                    "TLS_RSA_WITH_AES_128_CBC_SHA256",
                    "TLS_RSA_WITH_AES_128_GCM_SHA256",
                    "TLS_RSA_WITH_AES_256_GCM_SHA384",
                    "TLS_ECDHE_ECDSA_WITH_RC4_128_SHA",
                    "TLS_ECDHE_RSA_WITH_RC4_128_SHA",
                    "TLS_ECDHE_RSA_WITH_3DES_EDE_CBC_SHA");

    /** The other TLS 1.2 suites that etcd knows; a site's security policy may disable them. */
    private static final Pattern CURRENT =
            Pattern.compile(
                    "TLS_ECDHE_(RSA|ECDSA)_WITH_(AES_(128|256)_CBC_SHA|AES_128_(CBC|GCM)_SHA256"
                            + "|AES_256_GCM_SHA384|CHACHA20_POLY1305_SHA256)");

    /** Stronger than any suite in {@link #LEGACY}, so they can stand in for those. */
    private static final List<String> SUBSTITUTES =
            List.of(
                    "TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384",
                    "TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384");

    private static final String CHACHA = "_WITH_CHACHA20_POLY1305";

    private CipherFlags() {}

    /** Returns the enabled TLS versions by their JDK names; never empty. */
    static List<String> protocols(Flags flags, boolean secure) throws StartupException {
        Flag<String> lowest = ServerFlags.TLS_MIN_VERSION;
        String min = secure && !flags.isSet(lowest) ? TLS_1_3 : flags.get(lowest);
        String max = flags.get(ServerFlags.TLS_MAX_VERSION);
        if (secure && !min.equals(TLS_1_3)) {
            throw new StartupException("--secure requires --tls-min-version to be TLS1.3");
        }
        if (min.compareTo(max) > 0) {
            throw new StartupException(
                    "--tls-min-version must not be higher than --tls-max-version");
        }
        return Tls.PROTOCOLS.stream()
                .filter(name -> min.compareTo(name) <= 0 && name.compareTo(max) <= 0)
                .toList();
    }

    static String version(FlagValue value) throws StartupException {
        return switch (value.text()) {
            case "TLS1.2" -> "TLSv1.2";
            case "TLS1.3" -> TLS_1_3;
            default -> throw value.malformed(value.text(), "not one of TLS1.2, TLS1.3");
        };
    }

    /** Returns the cipher suites to enable, or an empty list for the JDK's defaults. */
    public static List<String> suites(Flags flags, List<String> protocols, List<String> warnings)
            throws StartupException {
        List<String> wanted = flags.list(ServerFlags.CIPHER_SUITES);
        if (wanted.isEmpty()) {
            return List.of();
        }
        if (protocols.equals(List.of(TLS_1_3))) {
            throw new StartupException(
                    "--cipher-suites cannot be set when only TLS 1.3 is enabled, because its suites"
                            + " are not configurable");
        }
        List<String> supported;
        try {
            supported =
                    Arrays.asList(
                            SSLContext.getDefault().getSupportedSSLParameters().getCipherSuites());
        } catch (NoSuchAlgorithmException impossible) {
            throw new IllegalStateException("this JDK has no default TLS context", impossible);
        }
        List<String> suites =
                new ArrayList<>(protocols.contains(TLS_1_3) ? TLS_1_3_SUITES : List.of());
        for (String given : wanted) {
            // Go also accepts a name that predates the standard.
            String name = given.endsWith(CHACHA) ? given + "_SHA256" : given;
            if (supported.contains(name)) {
                suites.add(name);
            } else if (LEGACY.contains(name) || CURRENT.matcher(name).matches()) {
                warnings.add("--cipher-suites: the JDK has disabled " + given + "; it is not used");
            } else {
                throw new StartupException(
                        "--cipher-suites: \"" + given + "\" is not a known cipher suite");
            }
        }
        if (TLS_1_3_SUITES.containsAll(suites)) {
            if (protocols.contains(TLS_1_3)) {
                warnings.add("--cipher-suites leaves no suite for TLS 1.2; clients need TLS 1.3");
            } else {
                warnings.add("--cipher-suites leaves no suite for TLS 1.2; using " + SUBSTITUTES);
                suites.addAll(SUBSTITUTES);
            }
        }
        return suites.stream().distinct().toList();
    }
}
