package io.jangada.server.config;

import io.jangada.server.etcd.state.JwtTokens;
import io.jangada.tls.Pem;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.Key;
import java.time.Duration;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

import javax.crypto.spec.SecretKeySpec;

/** Parses {@code --auth-token}, which is {@code simple} or {@code jwt,KEY=VALUE,...}. */
public final class AuthTokenFlag {
    private static final Flag<String> FLAG = ServerFlags.AUTH_TOKEN;
    private static final List<String> JWT_OPTIONS =
            List.of("sign-method", "pub-key", "priv-key", "ttl");

    /** A token states its expiry in whole seconds. */
    private static final Duration TTL_MIN = Duration.ofSeconds(1);

    private AuthTokenFlag() {}

    /**
     * Returns the JWT settings, or null for simple tokens. Warns if other users can read the
     * private key.
     */
    public static @Nullable JwtTokens read(Flags flags, List<String> warnings)
            throws StartupException {
        String text = flags.get(FLAG);
        String[] parts = text.split(",", -1);
        boolean simple = parts[0].equals("simple");
        if (!simple && !parts[0].equals("jwt")) {
            throw invalid("\"" + parts[0] + "\" is not one of simple, jwt");
        }
        SortedMap<String, String> options = new TreeMap<>();
        for (int i = 1; i < parts.length; i++) {
            int equals = parts[i].indexOf('=');
            if (equals < 1) {
                throw invalid("\"" + parts[i] + "\" is not of the form name=value");
            }
            options.put(parts[i].substring(0, equals), parts[i].substring(equals + 1));
        }
        for (String option : options.keySet()) {
            if (simple || !JWT_OPTIONS.contains(option)) {
                warnings.add("%s: %s tokens have no option %s".formatted(FLAG, parts[0], option));
            }
        }
        if (simple) {
            return null;
        }
        options.values().removeIf(String::isEmpty);
        String method = options.getOrDefault("sign-method", "");
        if (!JwtTokens.isMethod(method)) {
            throw invalid(
                    "sign-method="
                            + method
                            + " is not supported; use a method such as RS256, ES256, HS256 or"
                            + " EdDSA");
        }
        try {
            String privateKey = options.get("priv-key");
            if (privateKey != null) {
                FilePermissionCheck.check(
                        Path.of(privateKey), "600", flags.get(ServerFlags.SECURE), warnings);
            }
            return loadKeys(method, options, ttl(options.getOrDefault("ttl", "5m"), warnings));
        } catch (NoSuchFileException missing) {
            throw invalid(missing.getMessage() + " does not exist");
        } catch (IOException | IllegalArgumentException unusable) {
            throw invalid(String.valueOf(unusable.getMessage()));
        }
    }

    private static Duration ttl(String text, List<String> warnings) throws StartupException {
        Duration ttl = new FlagValue(FLAG, text, warnings).duration();
        if (ttl.compareTo(TTL_MIN) >= 0) {
            return ttl;
        }
        warnings.add(FLAG + ": ttl=" + text + " is below the minimum; using 1s");
        return TTL_MIN;
    }

    private static JwtTokens loadKeys(
            String method, SortedMap<String, String> options, Duration ttl)
            throws IOException, StartupException {
        String privateKeyFile = options.getOrDefault("priv-key", "");
        String publicKeyFile = options.getOrDefault("pub-key", privateKeyFile);
        boolean isSymmetric = method.startsWith("HS");
        if (privateKeyFile.isEmpty() && (isSymmetric || publicKeyFile.isEmpty())) {
            throw invalid("priv-key is missing");
        }
        if (isSymmetric) {
            byte[] secret = Files.readAllBytes(Path.of(privateKeyFile));
            Key key = new SecretKeySpec(secret, "HmacSHA" + method.substring(2));
            return new JwtTokens(method, key, key, ttl);
        }
        Key privateKey = privateKeyFile.isEmpty() ? null : Pem.key(Path.of(privateKeyFile));
        return new JwtTokens(method, privateKey, Pem.publicKey(Path.of(publicKeyFile)), ttl);
    }

    private static StartupException invalid(String reason) {
        return new StartupException(FLAG + ": " + reason);
    }
}
