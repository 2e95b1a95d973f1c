package io.jangada.server.cli;

import io.jangada.server.config.StartupException;
import io.jangada.tls.internal.Authority;
import io.jangada.tls.internal.Pem;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;

/** {@code jangada certificates DIR}: creates the CA and the certificates for {@code --secure}. */
@Command(
        name = "certificates",
        description = {
            "Creates TLS certificates (PEM) for the members and clients of a cluster.",
            "The first run creates a certificate authority (CA) in DIR, and later runs reuse it."
                + " Its key, ca.key, gives full access to the cluster: keep DIR private, and give"
                + " each member and client only ca.crt and its own two files."
        },
        footer = {
            "",
            "Examples:",
            "  jangada certificates certs --member 10.0.0.1,db1.example --member 10.0.0.2 \\",
            "    --client root --client app",
            "  jangada certificates certs --revoke certs/app.crt"
        },
        sortOptions = false,
        mixinStandardHelpOptions = true)
public final class CertificatesCommand implements Callable<Integer> {
    private static final int DEFAULT_DAYS = 365;

    @Parameters(
            paramLabel = "DIR",
            description = "Directory for the CA, the certificates and their keys.")
    private Path directory = Path.of("");

    @Option(
            names = "--member",
            paramLabel = "HOSTS",
            description =
                    "Create a certificate for a member with these comma-separated host names or IP"
                            + " addresses. The first one names the files. Repeatable.")
    private List<String> members = List.of();

    @Option(
            names = "--client",
            paramLabel = "NAME",
            description =
                    "Create a client certificate with the common name NAME, which is the user name"
                            + " once authentication is enabled. Repeatable.")
    private List<String> clients = List.of();

    @Option(
            names = "--revoke",
            paramLabel = "FILE",
            description =
                    "Add the certificate in FILE to the revocation list DIR/revoked.crl."
                            + " Repeatable.")
    private List<Path> revoked = List.of();

    @Option(
            names = "--days",
            paramLabel = "COUNT",
            description = "Validity of the new certificates in days (default: 365).")
    private int days = DEFAULT_DAYS;

    @Override
    public Integer call() throws StartupException {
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
