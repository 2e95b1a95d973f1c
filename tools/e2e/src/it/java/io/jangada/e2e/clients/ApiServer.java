package io.jangada.e2e.clients;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.e2e.support.TestProcess;
import io.jangada.testing.Await;

import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import java.util.stream.Stream;

import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/** A running kube-apiserver, and a client of it that, unlike kubectl, repeats no failed write. */
final class ApiServer {
    static final String TOKEN = "secret";

    private final TestProcess process;
    private final String url;
    private final Path authority;
    private final HttpClient http;

    ApiServer(TestProcess process, int port, Path authority) throws IOException {
        this.process = process;
        this.authority = authority;
        url = "https://127.0.0.1:" + port;
        http = HttpClient.newBuilder().sslContext(trusting(authority)).build();
    }

    void awaitReady() {
        Await.until(
                "the API server is ready",
                KubernetesControlPlane.START_TIMEOUT,
                Await.spaced(this::isReady));
    }

    private boolean isReady() {
        try {
            return has("/readyz");
        } catch (CompletionException notListening) {
            return false;
        }
    }

    boolean has(String path) {
        return send(request(path)).statusCode() == 200;
    }

    String get(String path) {
        return succeed(request(path));
    }

    /** Creates an object from its YAML. */
    void create(String path, String object) {
        succeed(
                request(path)
                        .header("Content-Type", "application/yaml")
                        .POST(BodyPublishers.ofString(object)));
    }

    void delete(String path) {
        succeed(request(path).DELETE());
    }

    /** Passes on the events after a resource version. The result completes when the watch ends. */
    CompletableFuture<Void> watch(String path, String version, Consumer<String> events) {
        HttpRequest request = request(path + "?watch=true&resourceVersion=" + version).build();
        Stream<String> lines = http.sendAsync(request, BodyHandlers.ofLines()).join().body();
        return CompletableFuture.runAsync(
                () -> lines.forEach(events), Thread.ofPlatform().daemon()::start);
    }

    /** Returns the samples of a metric, each with its labels and value. */
    List<String> metric(String name) {
        return get("/metrics").lines().filter(line -> line.startsWith(name + "{")).toList();
    }

    String kubeconfig() {
        return """
        apiVersion: v1
        kind: Config
        current-context: it
        contexts: [{name: it, context: {cluster: it, user: admin}}]
        clusters: [{name: it, cluster: {server: "%s", certificate-authority: "%s"}}]
        users: [{name: admin, user: {token: %s}}]
        """
                .formatted(url, authority, TOKEN);
    }

    void stop() {
        KubeadmNode.stop(process);
        http.shutdownNow();
    }

    private HttpRequest.Builder request(String path) {
        return HttpRequest.newBuilder(URI.create(url + path))
                .header("Authorization", "Bearer " + TOKEN)
                .timeout(Await.TIMEOUT);
    }

    private HttpResponse<String> send(HttpRequest.Builder request) {
        return http.sendAsync(request.build(), BodyHandlers.ofString()).join();
    }

    private String succeed(HttpRequest.Builder request) {
        HttpResponse<String> response = send(request);
        assertThat(response.statusCode())
                .as("%s%n%s", response, response.body())
                .isBetween(200, 299);
        return response.body();
    }

    private static SSLContext trusting(Path authority) throws IOException {
        try (InputStream pem = Files.newInputStream(authority)) {
            KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
            store.load(null, null);
            store.setCertificateEntry(
                    "ca", CertificateFactory.getInstance("X.509").generateCertificate(pem));
            var trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            trust.init(store);
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(null, trust.getTrustManagers(), null);
            return context;
        } catch (GeneralSecurityException failed) {
            throw new IllegalStateException(failed);
        }
    }
}
