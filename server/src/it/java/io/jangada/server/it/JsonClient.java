package io.jangada.server.it;

import com.google.gson.JsonParser;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;

/** Asks members by plain HTTP, with the token that it is given: it never logs in by itself. */
record JsonClient(Cluster cluster) {
    private static final HttpClient HTTP = HttpClient.newHttpClient();

    /** A new token. */
    String login(int member, String user, String password) throws Exception {
        String body = "{'name':'%s','password':'%s'}".formatted(user, password);
        return JsonParser.parseString(post(member, "auth/authenticate", body, ""))
                .getAsJsonObject()
                .get("token")
                .getAsString();
    }

    /** To the gateway; single quotes stand for double ones, and an empty token for none. */
    String post(int member, String path, String body, String token) throws Exception {
        HttpRequest.Builder request =
                to(member, "/v3/" + path)
                        .POST(HttpRequest.BodyPublishers.ofString(body.replace('\'', '"')));
        return send(token.isEmpty() ? request : request.header("Authorization", token));
    }

    String get(int member, String path) throws Exception {
        return send(to(member, path));
    }

    private HttpRequest.Builder to(int member, String path) {
        return HttpRequest.newBuilder(URI.create("http://" + cluster.endpoint(member) + path));
    }

    private static String send(HttpRequest.Builder request) throws Exception {
        return HTTP.send(request.build(), HttpResponse.BodyHandlers.ofString()).body();
    }
}
