package io.jangada.server.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.jangada.client.Client;
import io.jangada.server.support.TestMember;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;

/** The gateway refuses JSON that it could only guess at, and changes nothing. */
final class GatewayInputTest {
    private static final HttpClient HTTP = HttpClient.newHttpClient();

    @TempDir static Path directory;
    private static TestMember member;
    private static Client client;

    @BeforeAll
    static void start() throws Exception {
        member = TestMember.start(directory);
        client = member.client().build();
    }

    @AfterAll
    static void stop() {
        client.close();
        member.close();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    kv/put | {"key":"YQ==","value":1234} | must be a base64 string
                    kv/put | {"key":"YQ==","value":true} | must be a base64 string
                    kv/put | {"key":["YQ=="]} | must be a base64 string
                    kv/put | {"key":"YQ==","value":abcd} | not valid JSON
                    kv/put | {'key':'YQ=='} | not valid JSON
                    kv/put | {"key":"YQ==","prevKv":[true]} | must be true or false
                    kv/put | [{"key":"YQ=="}] | the request must be an object
                    kv/deleterange | {"key":"YQ==","rangeEnd":9999} | must be a base64 string
                    kv/range | {"key":"YQ==","limit":[1]} | must be a number
                    kv/range | {"key":"YQ==","sort_order":"descend"} | one of NONE, ASCEND, DESCEND
                    kv/range | {"key":"YQ==","sort_order":true} | one of NONE
                    kv/range | {"key":"YQ==","sort_order":1.5} | one of NONE
                    kv/txn | {"compare":[{"key":"YQ==","result":"greater"}]} | one of EQUAL, GREATER
                    kv/txn | {"compare":[{"key":"YQ==","target":"mod"}]} | one of VERSION
                    kv/txn | {"success":[{"request_put":{"key":"YQ==","value":1234}}]} | base64
                    auth/role/add | {"name":1234} | must be a string
                    maintenance/alarm | {"action":"deactivate"} | one of GET
                    watch | {"create_request":{"key":"YQ==","filters":["noput"]}} | one of NOPUT
                    """)
    void refusesAValueOfTheWrongType(String path, String body, String message) throws Exception {
        long revision = client.put("marker", "").header().revision();

        HttpResponse<InputStream> response = post(path, body);

        assertThat(response.statusCode()).isEqualTo(400);
        assertThat(response.body()).asString(UTF_8).contains(message);
        assertThat(client.put("marker", "").header().revision()).isEqualTo(revision + 1);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    kv/put | {"key":"YQ==","value":null,"lease":"0","unknown":[1,{"value":2}]}
                    kv/range | {"key":"YQ==","limit":"1","sortOrder":2,"sort_target":"MOD"}
                    kv/range | {"key":"YQ==","sort_order":null,"keys_only":"true"}
                    kv/txn | {"compare":[{"key":"YQ==","result":"GREATER"}],"failure":null}
                    """)
    void acceptsEachSpellingOfAValue(String path, String body) throws Exception {
        assertThat(post(path, body).statusCode()).isEqualTo(200);
    }

    private static HttpResponse<InputStream> post(String path, String body) throws Exception {
        URI uri = URI.create("http://127.0.0.1:" + member.address().getPort() + "/v3/" + path);
        return HTTP.send(
                HttpRequest.newBuilder(uri).POST(HttpRequest.BodyPublishers.ofString(body)).build(),
                HttpResponse.BodyHandlers.ofInputStream());
    }
}
