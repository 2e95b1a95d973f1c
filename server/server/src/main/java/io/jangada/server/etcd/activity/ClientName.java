package io.jangada.server.etcd.activity;

import io.jangada.api.jangadapb.TopEntry;
import io.jangada.frontend.call.CallContext;
import io.jangada.tls.Names;
import io.netty.util.NetUtil;

import org.jspecify.annotations.Nullable;

import java.net.InetAddress;
import java.security.cert.X509Certificate;

import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;

/**
 * Names a client. It has no port, so that a client that reconnects for each call stays one.
 *
 * @param certificate the common name in the certificate of a client that is no user
 */
record ClientName(String user, String certificate, InetAddress address) {
    static final int CHARACTERS_MAX = 64;

    /** The key under which a TLS session keeps the name, which is costly to parse. */
    private static final String SESSION_KEY = ClientName.class.getName();

    static ClientName of(CallContext call, String user) {
        String certificate = user.isEmpty() ? commonName(call.sslSession()) : "";
        return new ClientName(cut(user), certificate, call.clientAddress());
    }

    private static String commonName(@Nullable SSLSession session) {
        if (session == null) {
            return "";
        }
        if (session.getValue(SESSION_KEY) instanceof String known) {
            return known;
        }
        String name;
        try {
            name = cut(Names.common((X509Certificate) session.getPeerCertificates()[0]));
        } catch (SSLPeerUnverifiedException _) {
            name = "";
        }
        session.putValue(SESSION_KEY, name);
        return name;
    }

    private static String cut(String name) {
        if (name.length() <= CHARACTERS_MAX) {
            return name;
        }
        boolean splitsPair = Character.isLowSurrogate(name.charAt(CHARACTERS_MAX));
        return name.substring(0, splitsPair ? CHARACTERS_MAX - 1 : CHARACTERS_MAX);
    }

    TopEntry.Builder toEntry() {
        return TopEntry.newBuilder()
                .setUser(user)
                .setCertificate(certificate)
                .setAddress(NetUtil.toAddressString(address));
    }
}
