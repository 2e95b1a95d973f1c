package io.jangada.server.config;

import io.jangada.tls.Identity;
import io.jangada.tls.Names;
import io.jangada.tls.Trust;

import org.jspecify.annotations.Nullable;

import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import java.util.function.Supplier;

/**
 * Decides whether a certificate that the peers' CA has signed is a member's, because that CA may
 * sign clients too. The peer port applies it in the TLS handshake, unless the operator has named
 * the members' certificates. Thread-safe.
 */
public final class MemberCertificateRule implements Trust.CallerRule {
    static final int HOSTS_MAX = 256;

    private final Identity own;
    private final List<String> ownHosts;
    private final Trust peers;
    private final @Nullable Trust clients;
    private final boolean secure;
    private volatile Supplier<? extends Collection<String>> configuredHosts = List::of;

    /**
     * Includes former members, which must still connect to learn of their removal. Guarded by this.
     */
    private final SequencedSet<String> memberHosts = new LinkedHashSet<>();

    /**
     * @param own the certificate that this member presents when it connects to another
     * @param clients null if the client port asks for no certificate
     * @param secure whether a member's certificate must have serverAuth, and a client's must not
     */
    MemberCertificateRule(
            Identity own,
            List<String> ownHosts,
            Trust peers,
            @Nullable Trust clients,
            boolean secure) {
        this.own = own;
        this.ownHosts = ownHosts;
        this.peers = peers;
        this.clients = clients;
        this.secure = secure;
    }

    /** Connects the hosts of the members' peer URLs, before the port opens. */
    public void readHostsFrom(Supplier<? extends Collection<String>> hosts) {
        configuredHosts = hosts;
    }

    @Override
    public @Nullable String findViolation(List<X509Certificate> chain) {
        X509Certificate caller = chain.getFirst();
        X509Certificate model = own.certificate();
        List<String> hosts = updateHosts();
        // An application on a member's host may have a certificate that names this host.
        if (Trust.allowsServer(model) && !Trust.allowsServer(caller) && opensClientPort(chain)) {
            return refusal("it lacks serverAuth and opens the client port");
        }
        if (namesAny(caller, hosts) || Names.areSame(caller, model)) {
            return null;
        }
        // Nothing in the certificate makes it a member's, so nothing may suggest a client's.
        boolean hostsIdentifyMembers = namesAny(model, hosts);
        boolean rolesAreSeparate = secure || clients != null;
        boolean accepted =
                Names.hasHosts(caller) == Names.hasHosts(model)
                        && (rolesAreSeparate || !hostsIdentifyMembers)
                        && !opensClientPort(chain);
        return accepted ? null : refusal("it names no member's host");
    }

    private static String refusal(String sign) {
        return "%s, so it may be a client's; if it is a member's, set %s"
                .formatted(sign, ServerFlags.PEER_CERT_ALLOWED_CN);
    }

    /** A caller could show the client port a longer chain than it shows here. */
    private boolean opensClientPort(List<X509Certificate> chain) {
        if (clients == null || secure) {
            return false;
        }
        List<X509Certificate> longest = new ArrayList<>(chain);
        longest.addAll(peers.authorities());
        return clients.isIssuedForClient(longest);
    }

    private static boolean namesAny(X509Certificate certificate, List<String> hosts) {
        return hosts.stream().anyMatch(host -> Names.covers(certificate, host));
    }

    private synchronized List<String> updateHosts() {
        configuredHosts.get().forEach(memberHosts::addLast);
        ownHosts.forEach(memberHosts::addLast);
        while (memberHosts.size() > HOSTS_MAX) {
            memberHosts.removeFirst();
        }
        return List.copyOf(memberHosts);
    }
}
