package io.jangada.server.support;

import io.jangada.testing.tls.TestCertificates;
import io.jangada.tls.Demands;
import io.jangada.tls.Identity;
import io.jangada.tls.Trust;

import org.jspecify.annotations.Nullable;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;

import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;

/** Requests {@code /version} over TLS, to show which certificates a port accepts. */
public final class VersionProbe {
    private VersionProbe() {}

    /** Offers both HTTP/2 and HTTP/1.1, as curl does, and presents the certificate {@code name}. */
    public static String getVersion(TestCertificates certificates, @Nullable String name, int port)
            throws Exception {
        return getVersion(certificates.file(""), name, port);
    }

    /** The same for a folder with {@code ca.crt}, {@code NAME.crt} and {@code NAME.key}. */
    public static String getVersion(Path folder, @Nullable String name, int port) throws Exception {
        SSLContext tls = SSLContext.getInstance("TLS");
        tls.init(
                name == null
                        ? null
                        : new KeyManager[] {
                            Identity.of(
                                    folder.resolve(name + ".crt"), folder.resolve(name + ".key"))
                        },
                new TrustManager[] {Trust.of(folder.resolve("ca.crt"), null, Demands.NONE)},
                null);
        try (HttpClient http = HttpClient.newBuilder().sslContext(tls).build()) {
            return http.send(
                            HttpRequest.newBuilder(
                                            URI.create("https://127.0.0.1:" + port + "/version"))
                                    .build(),
                            HttpResponse.BodyHandlers.ofString())
                    .body();
        }
    }
}
