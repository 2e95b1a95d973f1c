package io.jangada.e2e.support;

import com.google.gson.JsonParser;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;

/**
 * A client for the JSON gateway. It uses the token that it is given and never logs in by itself.
 */
public record JsonClient(EndToEndCluster cluster) {
    private static final HttpClient HTTP = HttpClient.newHttpClient();

    /** Logs in and returns the token. */
    public String login(int member, String user, String password) throws Exception {
        String body = "{'name':'%s','password':'%s'}".formatted(user, password);
        return JsonParser.parseString(post(member, "auth/authenticate", body, ""))
                .getAsJsonObject()
                .get("token")
                .getAsString();
    }

    /**
     * Posts to the gateway. Single quotes in {@code body} stand for double quotes, and an empty
     * token for none.
     */
    public String post(int member, String path, String body, String token) throws Exception {
        HttpRequest.Builder request =
                to(member, "/v3/" + path)
                        .POST(HttpRequest.BodyPublishers.ofString(body.replace('\'', '"')));
        return send(token.isEmpty() ? request : request.header("Authorization", token));
    }

    public String get(int member, String path) throws Exception {
        return send(to(member, path));
    }

    private HttpRequest.Builder to(int member, String path) {
        return HttpRequest.newBuilder(URI.create("http://" + cluster.endpoint(member) + path));
    }

    private static String send(HttpRequest.Builder request) throws Exception {
        return HTTP.send(request.build(), HttpResponse.BodyHandlers.ofString()).body();
    }
}
