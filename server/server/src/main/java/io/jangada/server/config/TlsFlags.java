package io.jangada.server.config;

import java.util.List;

/** The TLS flags of clients or of peers, which are the same but for their prefixes. */
record TlsFlags(
        Flag<String> certificate,
        Flag<String> key,
        Flag<String> trustedCa,
        Flag<Boolean> autoTls,
        Flag<Boolean> clientCertAuth,
        Flag<String> allowedNames,
        Flag<String> allowedHosts,
        Flag<String> revoked) {
    static final TlsFlags CLIENTS =
            new TlsFlags(
                    ServerFlags.CERT_FILE,
                    ServerFlags.KEY_FILE,
                    ServerFlags.TRUSTED_CA_FILE,
                    ServerFlags.AUTO_TLS,
                    ServerFlags.CLIENT_CERT_AUTH,
                    ServerFlags.CLIENT_CERT_ALLOWED_CN,
                    ServerFlags.CLIENT_CERT_ALLOWED_HOSTNAME,
                    ServerFlags.CLIENT_CRL_FILE);
    static final TlsFlags PEERS =
            new TlsFlags(
                    ServerFlags.PEER_CERT_FILE,
                    ServerFlags.PEER_KEY_FILE,
                    ServerFlags.PEER_TRUSTED_CA_FILE,
                    ServerFlags.PEER_AUTO_TLS,
                    ServerFlags.PEER_CLIENT_CERT_AUTH,
                    ServerFlags.PEER_CERT_ALLOWED_CN,
                    ServerFlags.PEER_CERT_ALLOWED_HOSTNAME,
                    ServerFlags.PEER_CRL_FILE);

    boolean hasFiles(Flags flags) {
        return flags.isSet(certificate) || flags.isSet(key);
    }

    /** Whether the member has a certificate of its own: from files, or self-signed. */
    boolean hasIdentity(Flags flags) throws StartupException {
        return hasFiles(flags) || flags.get(autoTls);
    }

    /** Returns the flag that gives the member its certificate. */
    Flag<?> identityFlag(Flags flags) {
        return flags.isSet(certificate) ? certificate : flags.isSet(key) ? key : autoTls;
    }

    /** Returns the flag that demands certificates, provided that the CA's flag is set. */
    Flag<?> demandFlag(Flags flags) throws StartupException {
        return flags.get(clientCertAuth) ? clientCertAuth : trustedCa;
    }

    /** The flags that list the certificates to accept. */
    List<Flag<String>> allowLists() {
        return List.of(allowedNames, allowedHosts);
    }
}
