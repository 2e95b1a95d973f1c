package io.jangada.frontend.http;

import io.jangada.frontend.memory.MemoryAccount;
import io.jangada.frontend.memory.MemoryKind;
import io.jangada.frontend.memory.Reservation;

import java.security.cert.Certificate;
import java.security.cert.CertificateEncodingException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;

/**
 * Charges the certificates that open connections have presented. The JDK parses equal certificates
 * into one object, so each counts once. Thread-safe.
 */
final class ClientCertificates {
    /** A parsed certificate takes this much, and {@link #COPIES} of its encoding. */
    private static final int OBJECT_BYTES = 2 << 10;

    private static final int COPIES = 5;

    private final Reservation reservation;

    // Guarded by this.
    private final Map<Certificate, Integer> connectionCounts = new HashMap<>();
    private long bytes;

    ClientCertificates(MemoryAccount account) {
        reservation = account.newClient().newReservation(MemoryKind.CONNECTIONS);
    }

    /** Returns the certificates that the client has presented, if any. */
    static List<Certificate> chainOf(SSLSession session) {
        try {
            return List.of(session.getPeerCertificates());
        } catch (SSLPeerUnverifiedException _) {
            return List.of();
        }
    }

    /** Returns false if there is no room. The caller must {@link #remove} the chain in any case. */
    synchronized boolean add(List<Certificate> chain) {
        long before = bytes;
        for (Certificate certificate : chain) {
            if (connectionCounts.merge(certificate, 1, Integer::sum) == 1) {
                bytes += heapBytes(certificate);
            }
        }
        return bytes == before || reservation.tryOverdraw(bytes);
    }

    synchronized void remove(List<Certificate> chain) {
        for (Certificate certificate : chain) {
            if (connectionCounts.merge(certificate, -1, Integer::sum) == 0) {
                connectionCounts.remove(certificate);
                bytes -= heapBytes(certificate);
            }
        }
        reservation.forceResize(bytes);
    }

    private static long heapBytes(Certificate certificate) {
        try {
            return OBJECT_BYTES + (long) COPIES * certificate.getEncoded().length;
        } catch (CertificateEncodingException impossible) {
            throw new IllegalStateException("a parsed certificate has no encoding", impossible);
        }
    }
}
