package io.jangada.server.config;

import io.jangada.node.storage.FileDisk;
import io.jangada.tls.Authority;
import io.jangada.tls.Demands;
import io.jangada.tls.Demands.Role;
import io.jangada.tls.Identity;
import io.jangada.tls.Names;
import io.jangada.tls.Tls;
import io.jangada.tls.Trust;
import io.jangada.transport.PeerTls;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.lang.System.Logger.Level;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

import javax.net.ssl.X509ExtendedTrustManager;

/**
 * The TLS settings of a member, for clients and for peers.
 *
 * @param clients for client connections; null if no client URL uses TLS
 * @param peers for incoming and outgoing peer connections; null without peer TLS
 * @param commonNameIsUser whether the common name of a client's certificate is its user name
 * @param secure whether {@code --secure} is set. Until authentication is enabled, only a client
 *     with a certificate for root is then served
 * @param statusRequiresLogin whether only users get the status, the member list and the alarms
 */
public record SecurityConfig(
        @Nullable Tls clients,
        @Nullable PeerTls peers,
        boolean commonNameIsUser,
        boolean secure,
        boolean statusRequiresLogin) {
    private static final System.Logger LOG = System.getLogger(SecurityConfig.class.getName());

    private static final int DAYS_PER_YEAR = 365;

    /** A self-signed certificate that expires within this time is replaced at the start. */
    private static final Duration RENEWAL_MARGIN = Duration.ofDays(7);

    /** Clients and peers have the same TLS flags, with different prefixes. */
    private record Side(
            Flag<String> certificate,
            Flag<String> key,
            Flag<String> trustedCa,
            Flag<Boolean> autoTls,
            Flag<Boolean> clientCertAuth,
            Flag<String> allowedNames,
            Flag<String> allowedHosts,
            Flag<String> revoked) {
        static final Side CLIENTS =
                new Side(
                        ServerFlags.CERT_FILE,
                        ServerFlags.KEY_FILE,
                        ServerFlags.TRUSTED_CA_FILE,
                        ServerFlags.AUTO_TLS,
                        ServerFlags.CLIENT_CERT_AUTH,
                        ServerFlags.CLIENT_CERT_ALLOWED_CN,
                        ServerFlags.CLIENT_CERT_ALLOWED_HOSTNAME,
                        ServerFlags.CLIENT_CRL_FILE);
        static final Side PEERS =
                new Side(
                        ServerFlags.PEER_CERT_FILE,
                        ServerFlags.PEER_KEY_FILE,
                        ServerFlags.PEER_TRUSTED_CA_FILE,
                        ServerFlags.PEER_AUTO_TLS,
                        ServerFlags.PEER_CLIENT_CERT_AUTH,
                        ServerFlags.PEER_CERT_ALLOWED_CN,
                        ServerFlags.PEER_CERT_ALLOWED_HOSTNAME,
                        ServerFlags.PEER_CRL_FILE);
    }

    /**
     * Loads the certificates and keys that the flags name.
     *
     * @param directory the data directory, where self-signed certificates are stored
     * @param warnings receives one line for each flag that has no effect
     */
    static SecurityConfig of(Flags flags, Path directory, List<String> warnings)
            throws StartupException {
        // Only listeners need TLS: an advertised client URL may belong to a proxy that ends it.
        List<MemberUrl> listeners = new ArrayList<>(flags.get(ServerFlags.LISTEN_CLIENT_URLS));
        listeners.addAll(flags.get(ServerFlags.LISTEN_METRICS_URLS));
        listeners.addAll(flags.get(ServerFlags.LISTEN_CLIENT_HTTP_URLS));
        List<MemberUrl> clientUrls = new ArrayList<>(listeners);
        clientUrls.addAll(flags.get(ServerFlags.ADVERTISE_CLIENT_URLS));
        List<MemberUrl> peerUrls = new ArrayList<>(flags.get(ServerFlags.LISTEN_PEER_URLS));
        peerUrls.addAll(flags.get(ServerFlags.INITIAL_ADVERTISE_PEER_URLS));
        boolean secure = flags.get(ServerFlags.SECURE);
        if (secure) {
            checkSecure(flags, Stream.concat(clientUrls.stream(), peerUrls.stream()).toList());
        }
        List<String> protocols = CipherFlags.protocols(flags, secure);
        List<String> suites = CipherFlags.suites(flags, protocols, warnings);
        CertificateLoader sources =
                new CertificateLoader(flags, directory, warnings, secure, protocols, suites);
        Tls clients = sources.tls(Side.CLIENTS, listeners, clientUrls);
        Tls peers = sources.tls(Side.PEERS, peerUrls, peerUrls);
        boolean commonNameIsUser = clients != null && flags.get(ServerFlags.CLIENT_CERT_AUTH);
        return new SecurityConfig(
                clients,
                peers == null ? null : sources.peerTls(peers),
                commonNameIsUser || secure,
                secure,
                flags.get(ServerFlags.STATUS_REQUIRES_LOGIN));
    }

    private static void checkSecure(Flags flags, List<MemberUrl> urls) throws StartupException {
        for (MemberUrl url : urls) {
            if (!url.isTls()) {
                throw new StartupException("--secure requires https URLs, but found " + url);
            }
        }
        for (Side side : List.of(Side.CLIENTS, Side.PEERS)) {
            for (Flag<String> flag : List.of(side.certificate, side.key, side.trustedCa)) {
                if (!flags.isSet(flag)) {
                    throw new StartupException("--secure requires " + flag);
                }
            }
        }
    }

    /** Loads certificates from files, or creates self-signed ones. */
    private record CertificateLoader(
            Flags flags,
            Path directory,
            List<String> warnings,
            boolean secure,
            List<String> protocols,
            List<String> suites) {
        /**
         * Returns the TLS settings of one side, or null if it does not use TLS.
         *
         * @param listening the URLs that decide whether TLS is needed
         * @param all all listen and advertised URLs; a self-signed certificate covers their hosts
         */
        @Nullable Tls tls(Side side, List<MemberUrl> listening, List<MemberUrl> all)
                throws StartupException {
            Flag<String> certificate = side.certificate;
            Flag<Boolean> auto = side.autoTls;
            Flag<String> caFlag = side.trustedCa;
            boolean given = flags.isSet(certificate) || flags.isSet(side.key);
            boolean clientCertAuth = flags.get(side.clientCertAuth);
            boolean mutual = clientCertAuth || flags.isSet(caFlag);
            if (given || mutual) {
                Flag<?> name = given ? certificate : clientCertAuth ? side.clientCertAuth : caFlag;
                all.stream()
                        .filter(url -> !url.isTls())
                        .distinct()
                        .forEach(url ->
                                warnings.add(name + " has no effect on the non-TLS URL " + url));
            }
            if (given && flags.get(auto)) {
                warnings.add(auto + " has no effect together with " + certificate);
            }
            MemberUrl first = listening.stream().filter(MemberUrl::isTls).findFirst().orElse(null);
            if (first == null && (!given || side.equals(Side.CLIENTS))) {
                return null;
            }
            if (!given && !flags.get(auto)) {
                throw new StartupException(
                        "%s needs %s and %s, or %s".formatted(first, certificate, side.key, auto));
            }
            boolean trustAll = !given && side.equals(Side.PEERS);
            warnOfIgnoredConstraints(side, mutual, trustAll);
            return new Tls(
                    given ? identity(certificate, side.key) : selfSigned(side, all),
                    trustAll ? Trust.insecureTrustAll() : trust(side, caFlag),
                    mutual,
                    protocols,
                    suites);
        }

        private void warnOfIgnoredConstraints(Side side, boolean mutual, boolean trustAll) {
            Flag<String> caFlag = side.trustedCa;
            if (trustAll && flags.isSet(caFlag)) {
                warnings.add(caFlag + " has no effect together with --peer-auto-tls");
            }
            String why =
                    trustAll
                            ? "together with --peer-auto-tls"
                            : "without "
                                    + caFlag
                                    + ": no certificate is requested from the other side";
            for (Flag<String> flag : List.of(side.allowedNames, side.allowedHosts, side.revoked)) {
                if ((!mutual || trustAll) && flags.isSet(flag)) {
                    warnings.add(flag + " has no effect " + why);
                }
            }
        }

        private Identity identity(Flag<String> certificate, Flag<String> key)
                throws StartupException {
            try {
                Identity identity = Identity.of(file(certificate), file(key));
                FilePermissionCheck.check(file(key), "600", secure, warnings);
                return identity;
            } catch (IOException unusable) {
                throw unusable(certificate, unusable);
            }
        }

        private X509ExtendedTrustManager trust(Side side, Flag<String> caFlag)
                throws StartupException {
            Role role = !secure ? Role.ANY : side.equals(Side.PEERS) ? Role.MEMBER : Role.CLIENT;
            Demands constraints =
                    new Demands(flags.list(side.allowedNames), flags.list(side.allowedHosts), role);
            Flag<String> revoked = side.revoked;
            try {
                return Trust.of(
                        flags.isSet(caFlag) ? file(caFlag) : null,
                        flags.isSet(revoked) ? file(revoked) : null,
                        constraints);
            } catch (IOException unusable) {
                throw unusable(caFlag, unusable);
            }
        }

        private Path file(Flag<String> flag) throws StartupException {
            if (!flags.isSet(flag)) {
                throw new StartupException(flag + " is missing");
            }
            return ServerConfig.path(flag.name(), flags.get(flag));
        }

        private static StartupException unusable(Flag<String> what, IOException cause) {
            return new StartupException(
                    what
                            + ": "
                            + cause.getMessage()
                            + (cause instanceof NoSuchFileException ? " does not exist" : ""));
        }

        /** Adds the settings that only peer connections have. */
        PeerTls peerTls(Tls tls) throws StartupException {
            boolean skipHostCheck =
                    flags.get(ServerFlags.PEER_SKIP_CLIENT_SAN_VERIFICATION) && !secure;
            Flag<String> clientCertFlag = ServerFlags.PEER_CLIENT_CERT_FILE;
            return new PeerTls(
                    tls.identity(),
                    flags.isSet(clientCertFlag)
                            ? identity(clientCertFlag, ServerFlags.PEER_CLIENT_KEY_FILE)
                            : tls.identity(),
                    tls.trust(),
                    tls.mutual(),
                    tls.protocols(),
                    tls.suites(),
                    (certificate, host) -> skipHostCheck || matchesHost(certificate, host));
        }

        /**
         * As in etcd, a certificate without host names is valid for every host, except under {@code
         * --secure}.
         */
        private boolean matchesHost(X509Certificate certificate, String host) {
            return (!secure && !Names.hasHosts(certificate)) || Names.covers(certificate, host);
        }

        /** Returns the member's self-signed certificate, and creates or renews it if necessary. */
        private Identity selfSigned(Side side, List<MemberUrl> urls) throws StartupException {
            long years = flags.get(ServerFlags.SELF_SIGNED_CERT_VALIDITY, warnings);
            Path folder =
                    directory
                            .resolve("fixtures")
                            .resolve(side.equals(Side.PEERS) ? "peer" : "client");
            Path certificate = folder.resolve("cert.pem");
            Path key = folder.resolve("key.pem");
            try {
                if (Files.exists(certificate) && Files.exists(key)) {
                    Identity existing = Identity.of(certificate, key);
                    Instant expiry = existing.certificate().getNotAfter().toInstant();
                    if (expiry.isAfter(Instant.now().plus(RENEWAL_MARGIN))) {
                        return existing;
                    }
                }
                FileDisk.create(folder.toAbsolutePath());
                List<String> hosts = urls.stream().map(MemberUrl::host).distinct().toList();
                Authority.selfSigned(
                                new Authority.Subject("jangada", hosts, true),
                                Instant.now().plus(Duration.ofDays(years * DAYS_PER_YEAR)))
                        .write(certificate, key);
                LOG.log(
                        Level.INFO,
                        "created a self-signed certificate for " + hosts + ": " + certificate);
                return Identity.of(certificate, key);
            } catch (IOException failed) {
                throw new StartupException(side.autoTls + ": " + folder, failed);
            }
        }
    }
}
