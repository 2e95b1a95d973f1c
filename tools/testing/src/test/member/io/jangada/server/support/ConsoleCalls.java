package io.jangada.server.support;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonParser;

import java.net.http.HttpResponse;

/** Calls the console as its page does. */
public final class ConsoleCalls {
    private ConsoleCalls() {}

    /** Returns the session's token. */
    public static String signIn(TestMember member, String user, String password) throws Exception {
        HttpResponse<String> login =
                RawCalls.json(
                        member,
                        "/console/api/auth/authenticate",
                        "{\"name\":\"%s\",\"password\":\"%s\"}".formatted(user, password),
                        "jangada-console",
                        "1");
        assertThat(login.statusCode()).as(login.body()).isEqualTo(200);
        return JsonParser.parseString(login.body()).getAsJsonObject().get("token").getAsString();
    }

    public static HttpResponse<String> call(TestMember member, String path, String token)
            throws Exception {
        return RawCalls.json(
                member,
                "/console/api/" + path,
                "{}",
                "jangada-console",
                "1",
                "authorization",
                token);
    }
}
