package io.jangada.server.etcd.activity;

import io.jangada.api.jangadapb.TopEntry;
import io.jangada.frontend.call.CallContext;
import io.jangada.tls.Names;
import io.netty.util.NetUtil;

import java.net.InetAddress;

/**
 * Names a client. It has no port, so that a client that reconnects for each call stays one.
 *
 * @param certificate the common name in the certificate of a client that is no user
 */
record ClientName(String user, String certificate, InetAddress address) {
    static final int CHARACTERS_MAX = 64;

    static ClientName of(CallContext call, String user) {
        String certificate = user.isEmpty() ? cut(Names.ofPeer(call.sslSession())) : "";
        return new ClientName(cut(user), certificate, call.clientAddress());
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
