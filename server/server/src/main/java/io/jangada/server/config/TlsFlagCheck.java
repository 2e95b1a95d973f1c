package io.jangada.server.config;

import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Refuses the TLS flags that would not protect a member as they claim to. */
record TlsFlagCheck(Flags flags, List<String> warnings) {

    /**
     * @param hasRun whether the data directory holds a member
     * @param warnings receives a line for each URL that is left without TLS on purpose
     */
    static void check(Flags flags, boolean hasRun, List<String> warnings) throws StartupException {
        TlsFlagCheck check = new TlsFlagCheck(flags, warnings);
        check.checkCombination(TlsFlags.CLIENTS);
        check.checkCombination(TlsFlags.PEERS);
        check.checkPeerIdentities();
        check.checkClientUrls();
        check.checkPeerUrls(hasRun);
    }

    private void checkCombination(TlsFlags side) throws StartupException {
        if (flags.get(side.clientCertAuth())) {
            require(side.clientCertAuth(), side.trustedCa());
        }
        for (Flag<String> flag :
                List.of(side.allowedNames(), side.allowedHosts(), side.revoked())) {
            if (flags.isSet(flag)) {
                require(flag, side.trustedCa());
            }
        }
        if (side.hasFiles(flags) && flags.get(side.autoTls())) {
            warnings.add(side.autoTls() + " has no effect together with " + side.certificate());
        }
    }

    private void require(Flag<?> flag, Flag<?> needed) throws StartupException {
        if (!flags.isSet(needed)) {
            throw new StartupException(flag + " needs " + needed);
        }
    }

    private void checkPeerIdentities() throws StartupException {
        TlsFlags peers = TlsFlags.PEERS;
        if (flags.isSet(ServerFlags.PEER_CLIENT_KEY_FILE)) {
            require(ServerFlags.PEER_CLIENT_KEY_FILE, ServerFlags.PEER_CLIENT_CERT_FILE);
        }
        if (flags.isSet(ServerFlags.PEER_CLIENT_CERT_FILE) && !peers.hasIdentity(flags)) {
            require(ServerFlags.PEER_CLIENT_CERT_FILE, peers.certificate());
        }
        if (flags.isSet(peers.trustedCa()) && !peers.hasFiles(flags)) {
            throw new StartupException(
                    "%s needs %s and %s%s"
                            .formatted(
                                    peers.trustedCa(),
                                    peers.certificate(),
                                    peers.key(),
                                    flags.get(peers.autoTls())
                                            ? ", because " + peers.autoTls() + " trusts every peer"
                                            : ""));
        }
    }

    /** A URL for local tools or for metrics may do without TLS, beside one that has it. */
    private void checkClientUrls() throws StartupException {
        TlsFlags side = TlsFlags.CLIENTS;
        List<MemberUrl> data = new ArrayList<>(flags.get(ServerFlags.LISTEN_CLIENT_URLS));
        data.addAll(flags.get(ServerFlags.LISTEN_CLIENT_HTTP_URLS));
        List<MemberUrl> metrics = flags.get(ServerFlags.LISTEN_METRICS_URLS);
        boolean demands = flags.isSet(side.trustedCa());
        if (!demands && !side.hasIdentity(flags)) {
            return;
        }
        Flag<?> flag = demands ? side.demandFlag(flags) : side.identityFlag(flags);
        boolean applied = anyTls(data) || (!demands && anyTls(metrics));
        for (MemberUrl url : withoutTls(data.stream())) {
            if (!applied || (demands && !isLocal(url))) {
                throw new StartupException(
                        "%s would have no effect on %s, where clients need no %s; use https there, or remove the flag"
                                .formatted(flag, url, demands ? "certificate" : "TLS"));
            }
        }
        warnOf(flag, withoutTls(Stream.concat(data.stream(), metrics.stream())));
    }

    /**
     * A running cluster moves to TLS by getting the certificates and the CA before the URLs, and an
     * advertised URL may belong to a proxy that ends TLS.
     */
    private void checkPeerUrls(boolean hasRun) throws StartupException {
        TlsFlags side = TlsFlags.PEERS;
        if (!side.hasIdentity(flags)) {
            return;
        }
        Flag<?> flag =
                flags.isSet(side.trustedCa()) ? side.demandFlag(flags) : side.identityFlag(flags);
        List<MemberUrl> listening = flags.get(ServerFlags.LISTEN_PEER_URLS);
        List<MemberUrl> advertised = flags.get(ServerFlags.INITIAL_ADVERTISE_PEER_URLS);
        List<MemberUrl> plain = withoutTls(Stream.concat(listening.stream(), advertised.stream()));
        boolean mayBeMoving =
                !flags.get(side.clientCertAuth())
                        && (hasRun || listening.stream().allMatch(TlsFlagCheck::isLocal));
        boolean accepted =
                anyTls(listening)
                        ? listening.stream().allMatch(MemberUrl::isTls)
                        : anyTls(advertised) || mayBeMoving;
        if (!accepted) {
            throw new StartupException(
                    "%s would have no effect on %s; use https in the peer URLs, or remove the flag"
                            .formatted(flag, plain.getFirst()));
        }
        warnOf(flag, plain);
    }

    private void warnOf(Flag<?> flag, List<MemberUrl> plain) {
        plain.forEach(url -> warnings.add(flag + " has no effect on the non-TLS URL " + url));
    }

    private static boolean anyTls(List<MemberUrl> urls) {
        return urls.stream().anyMatch(MemberUrl::isTls);
    }

    private static List<MemberUrl> withoutTls(Stream<MemberUrl> urls) {
        return urls.filter(url -> !url.isTls()).distinct().toList();
    }

    private static boolean isLocal(MemberUrl url) {
        if (url.address().socketPath() != null) {
            return true;
        }
        InetAddress address = url.address().resolved().socket().getAddress();
        return address != null && address.isLoopbackAddress();
    }
}
