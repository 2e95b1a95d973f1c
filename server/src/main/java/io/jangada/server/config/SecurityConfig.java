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
    private static final int YEARS_MAX = 100;

    /** A self-signed certificate that expires within this time is replaced at the start. */
    private static final Duration RENEWAL_MARGIN = Duration.ofDays(7);

    /**
     * All URLs of a member.
     *
     * @param http the listen URLs that serve clients without gRPC
     */
    record Urls(
            List<MemberUrl> clients,
            List<MemberUrl> http,
            List<MemberUrl> advertisedToClients,
            List<MemberUrl> peers,
            List<MemberUrl> advertisedToPeers) {

        /**
         * Only the listen URLs: an advertised URL may belong to a proxy that terminates TLS itself.
         */
        private List<MemberUrl> clientListeners() {
            return Stream.of(clients, http).flatMap(List::stream).toList();
        }

        private List<MemberUrl> allClientUrls() {
            return Stream.of(clients, http, advertisedToClients).flatMap(List::stream).toList();
        }

        private List<MemberUrl> allPeerUrls() {
            return Stream.of(peers, advertisedToPeers).flatMap(List::stream).toList();
        }
    }

    /** Clients and peers have the same TLS flags, with different prefixes. */
    private enum Side {
        CLIENTS("", "client-"),
        PEERS("peer-", "peer-");

        private final String prefix;
        private final String qualifiedPrefix;

        Side(String prefix, String qualifiedPrefix) {
            this.prefix = prefix;
            this.qualifiedPrefix = qualifiedPrefix;
        }
    }

    /**
     * Loads the certificates and keys that the flags name.
     *
     * @param directory the data directory, where self-signed certificates are stored
     * @param warnings receives one line for each flag that has no effect
     */
    static SecurityConfig of(Flags flags, Path directory, Urls urls, List<String> warnings)
            throws StartupException {
        boolean secure = flags.isEnabled("secure");
        if (secure) {
            checkSecure(flags, urls);
        }
        List<String> protocols = CipherFlags.protocols(flags, secure);
        List<String> suites = CipherFlags.suites(flags, protocols, warnings);
        CertificateLoader sources = new CertificateLoader(flags, directory, warnings, secure);
        Tls clients =
                sources.tls(
                        Side.CLIENTS,
                        urls.clientListeners(),
                        urls.allClientUrls(),
                        protocols,
                        suites);
        Tls peers =
                sources.tls(Side.PEERS, urls.allPeerUrls(), urls.allPeerUrls(), protocols, suites);
        boolean commonNameIsUser = clients != null && flags.isEnabled("client-cert-auth");
        return new SecurityConfig(
                clients,
                peers == null ? null : sources.peerTls(peers),
                commonNameIsUser || secure,
                secure,
                flags.isEnabled("status-requires-login"));
    }

    private static void checkSecure(Flags flags, Urls urls) throws StartupException {
        for (MemberUrl url :
                Stream.concat(urls.allClientUrls().stream(), urls.allPeerUrls().stream())
                        .toList()) {
            if (!url.isTls()) {
                throw new StartupException("--secure requires https URLs, but found " + url);
            }
        }
        for (Side side : Side.values()) {
            for (String name : List.of("cert-file", "key-file", "trusted-ca-file")) {
                if (!flags.isSet(side.prefix + name)) {
                    throw new StartupException("--secure requires --" + side.prefix + name);
                }
            }
        }
    }

    /** Loads certificates from files, or creates self-signed ones. */
    private record CertificateLoader(
            Flags flags, Path directory, List<String> warnings, boolean secure) {

        /**
         * Returns the TLS settings of one side, or null if it does not use TLS.
         *
         * @param listening the URLs that decide whether TLS is needed
         * @param all all listen and advertised URLs; a self-signed certificate covers their hosts
         */
        @Nullable Tls tls(
                Side side,
                List<MemberUrl> listening,
                List<MemberUrl> all,
                List<String> protocols,
                List<String> suites)
                throws StartupException {
            String certificate = side.prefix + "cert-file";
            String auto = side.prefix + "auto-tls";
            String caFlag = side.prefix + "trusted-ca-file";
            boolean given = flags.isSet(certificate) || flags.isSet(side.prefix + "key-file");
            boolean clientCertAuth = flags.isEnabled(side.prefix + "client-cert-auth");
            boolean mutual = clientCertAuth || flags.isSet(caFlag);
            if (given || mutual) {
                String name =
                        given
                                ? certificate
                                : clientCertAuth ? side.prefix + "client-cert-auth" : caFlag;
                all.stream()
                        .filter(url -> !url.isTls())
                        .distinct()
                        .forEach(url ->
                                warnings.add(
                                        "--" + name + " has no effect on the non-TLS URL " + url));
            }
            if (given && flags.isEnabled(auto)) {
                warnings.add("--" + auto + " has no effect together with --" + certificate);
            }
            MemberUrl first = listening.stream().filter(MemberUrl::isTls).findFirst().orElse(null);
            if (first == null && (!given || side == Side.CLIENTS)) {
                return null;
            }
            if (!given && !flags.isEnabled(auto)) {
                throw new StartupException(
                        "%s needs --%s and --%skey-file, or --%s"
                                .formatted(first, certificate, side.prefix, auto));
            }
            boolean trustAll = !given && side == Side.PEERS;
            warnOfIgnoredConstraints(side, mutual, trustAll);
            return new Tls(
                    given ? identity(certificate, side.prefix + "key-file") : selfSigned(side, all),
                    trustAll ? Trust.insecureTrustAll() : trust(side, caFlag),
                    mutual,
                    protocols,
                    suites);
        }

        private void warnOfIgnoredConstraints(Side side, boolean mutual, boolean trustAll) {
            String caFlag = side.prefix + "trusted-ca-file";
            if (trustAll && flags.isSet(caFlag)) {
                warnings.add("--" + caFlag + " has no effect together with --peer-auto-tls");
            }
            for (String constraint :
                    List.of("cert-allowed-cn", "cert-allowed-hostname", "crl-file")) {
                if ((!mutual || trustAll) && flags.isSet(side.qualifiedPrefix + constraint)) {
                    warnings.add(
                            "--%s%s has no effect %s"
                                    .formatted(
                                            side.qualifiedPrefix,
                                            constraint,
                                            trustAll
                                                    ? "together with --peer-auto-tls"
                                                    : "without --"
                                                            + caFlag
                                                            + ": no certificate is requested from"
                                                            + " the other side"));
                }
            }
        }

        private Identity identity(String certificate, String key) throws StartupException {
            try {
                Identity identity = Identity.of(file(certificate), file(key));
                FilePermissionCheck.check(file(key), "600", secure, warnings);
                return identity;
            } catch (IOException unusable) {
                throw unusable("--" + certificate, unusable);
            }
        }

        private X509ExtendedTrustManager trust(Side side, String caFlag) throws StartupException {
            Role role = !secure ? Role.ANY : side == Side.PEERS ? Role.MEMBER : Role.CLIENT;
            Demands constraints =
                    new Demands(
                            flags.list(side.qualifiedPrefix + "cert-allowed-cn"),
                            flags.list(side.qualifiedPrefix + "cert-allowed-hostname"),
                            role);
            String revoked = side.qualifiedPrefix + "crl-file";
            try {
                return Trust.of(
                        flags.isSet(caFlag) ? file(caFlag) : null,
                        flags.isSet(revoked) ? file(revoked) : null,
                        constraints);
            } catch (IOException unusable) {
                throw unusable("--" + caFlag, unusable);
            }
        }

        private Path file(String flag) throws StartupException {
            if (!flags.isSet(flag)) {
                throw new StartupException("--" + flag + " is missing");
            }
            return ServerConfig.path(flag, flags.text(flag, ""));
        }

        private static StartupException unusable(String what, IOException cause) {
            return new StartupException(
                    what
                            + ": "
                            + cause.getMessage()
                            + (cause instanceof NoSuchFileException ? " does not exist" : ""));
        }

        /** Adds the settings that only peer connections have. */
        PeerTls peerTls(Tls tls) throws StartupException {
            boolean skipHostCheck = flags.isEnabled("peer-skip-client-san-verification") && !secure;
            String clientCertFlag = "peer-client-cert-file";
            return new PeerTls(
                    tls.identity(),
                    flags.isSet(clientCertFlag)
                            ? identity(clientCertFlag, "peer-client-key-file")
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
            int years = years();
            Path folder =
                    directory.resolve("fixtures").resolve(side == Side.PEERS ? "peer" : "client");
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
                List<String> hosts =
                        new ArrayList<>(urls.stream().map(MemberUrl::host).distinct().toList());
                Authority.selfSigned(
                                new Authority.Subject("jangada", hosts, true),
                                Instant.now().plus(Duration.ofDays((long) years * DAYS_PER_YEAR)))
                        .write(certificate, key);
                LOG.log(
                        Level.INFO,
                        "created a self-signed certificate for " + hosts + ": " + certificate);
                return Identity.of(certificate, key);
            } catch (IOException failed) {
                throw new StartupException("--" + side.prefix + "auto-tls: " + folder, failed);
            }
        }

        private int years() throws StartupException {
            String name = "self-signed-cert-validity";
            long years = new NumericFlags(flags, warnings).clamped(name, 1, 0, YEARS_MAX);
            if (years == 0) {
                throw new StartupException(
                        "--" + name + " must be between 1 and " + YEARS_MAX + ", was 0");
            }
            return (int) years;
        }
    }
}
