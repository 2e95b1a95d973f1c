package io.jangada.cli.tool;

import io.jangada.server.config.StartupException;
import io.jangada.tls.internal.Authority;
import io.jangada.tls.internal.Pem;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/** {@code jangada certificates DIR}: creates the CA and the certificates for {@code --secure}. */
final class CertificatesCommand {
    private static final int DEFAULT_DAYS = 365;

    private final Path directory;
    private final List<String> members;
    private final List<String> clients;
    private final List<Path> revoked;
    private final int days;

    CertificatesCommand(ToolArguments arguments) throws StartupException {
        directory = arguments.path();
        members = arguments.list("--member");
        clients = arguments.list("--client");
        revoked = arguments.list("--revoke").stream().map(Path::of).toList();
        days = Objects.requireNonNullElse(arguments.integer("--days"), DEFAULT_DAYS);
    }

    int run() throws StartupException {
        if (days < 1 || days > 100 * DEFAULT_DAYS) {
            throw new StartupException(
                    "--days must be between 1 and " + 100 * DEFAULT_DAYS + ", was " + days);
        }
        try {
            Files.createDirectories(directory);
            Authority authority = loadOrCreateAuthority();
            Instant expiry = expiry(authority);
            for (String hosts : members) {
                List<String> all = List.of(hosts.split(",", -1));
                issue(authority, new Authority.Subject(all.getFirst(), all, true), expiry);
            }
            for (String name : clients) {
                issue(authority, new Authority.Subject(name, List.of(), false), expiry);
            }
            if (!revoked.isEmpty()) {
                revoke(authority);
            }
        } catch (IOException failed) {
            throw new StartupException("certificates: " + failed.getMessage());
        }
        return 0;
    }

    private Authority loadOrCreateAuthority() throws IOException {
        Path certificate = directory.resolve("ca.crt");
        Path key = directory.resolve("ca.key");
        if (Files.exists(certificate)
                || Files.exists(key)
                || (members.isEmpty() && clients.isEmpty() && !revoked.isEmpty())) {
            return Authority.read(certificate, key);
        }
        // The CA has to outlive the certificates that it signs.
        Instant expiry = Instant.now().plus(Duration.ofDays(10L * Math.max(days, DEFAULT_DAYS)));
        Authority created = Authority.create("Jangada", expiry);
        created.own().write(certificate, key);
        System.out.println("created a certificate authority: " + certificate + ", " + key);
        return created;
    }

    /** A certificate is refused once its CA has expired, so it must not promise more. */
    private Instant expiry(Authority authority) throws IOException {
        Instant wanted = Instant.now().plus(Duration.ofDays(days));
        Instant limit = authority.own().certificate().getNotAfter().toInstant();
        if (!wanted.isAfter(limit) || (members.isEmpty() && clients.isEmpty())) {
            return wanted;
        }
        if (limit.isBefore(Instant.now())) {
            throw new IOException(
                    "%s expired at %s; create a new CA in another directory"
                            .formatted(directory.resolve("ca.crt"), limit));
        }
        System.out.println("the new certificates expire with their CA, at " + limit);
        return limit;
    }

    private void issue(Authority authority, Authority.Subject subject, Instant expiry)
            throws IOException {
        if (!subject.name().matches("[\\w.:@-]+")) {
            throw new IOException(
                    "\""
                            + subject.name()
                            + "\" is not a valid name; use only letters, digits and the characters"
                            + " _.:@-");
        }
        Path certificate = directory.resolve(subject.name() + ".crt");
        Path key = directory.resolve(subject.name() + ".key");
        if (Files.exists(certificate) || Files.exists(key)) {
            throw new IOException(
                    certificate + " already exists; delete it and " + key + " to create new ones");
        }
        authority.issue(subject, Instant.now(), expiry).write(certificate, key);
        String holder =
                subject.serves()
                        ? "a member at " + String.join(", ", subject.hosts())
                        : "client " + subject.name();
        System.out.println("created a certificate for " + holder + ": " + certificate + ", " + key);
    }

    /** Adds the certificates to the revocation list, and keeps its existing entries. */
    private void revoke(Authority authority) throws IOException {
        Path revocationList = directory.resolve("revoked.crl");
        List<X509Certificate> certificates = new ArrayList<>();
        for (Path file : revoked) {
            certificates.add(Pem.certificates(file).getFirst());
        }
        authority.revoke(revocationList, certificates);
        System.out.println(
                "revoked " + certificates.size() + " certificate(s) in " + revocationList);
    }
}
