package io.jangada.server.audit;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.google.protobuf.ByteString;

import io.grpc.Status;
import io.jangada.api.etcdserverpb.MemberAddRequest;
import io.jangada.api.etcdserverpb.PutRequest;
import io.jangada.api.etcdserverpb.TxnRequest;

import org.junit.jupiter.api.Test;

import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.Random;

final class AuditTextTest {
    private static ByteString decode(String text) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        byte[] utf8 = text.getBytes(StandardCharsets.UTF_8);
        int at = 0;
        while (at < utf8.length) {
            boolean escape = utf8[at] == '%';
            bytes.write(
                    escape
                            ? HexFormat.fromHexDigits(
                                    new String(utf8, at + 1, 2, StandardCharsets.US_ASCII))
                            : utf8[at]);
            at += escape ? 3 : 1;
        }
        return ByteString.copyFrom(bytes.toByteArray());
    }

    private static JsonObject lineOf(Object request) {
        String line =
                new String(
                        new AuditLine("change").add(RequestSummary.of(request)).encode(),
                        StandardCharsets.UTF_8);
        assertThat(line).endsWith("}\n");
        assertThat(line.substring(0, line.length() - 1))
                .doesNotContainPattern("[\\p{Cc}\\p{Cf}\\p{Zl}\\p{Zp}]");
        return JsonParser.parseString(line).getAsJsonObject();
    }

    private static String firstKey(JsonObject line) {
        return line.getAsJsonArray("keys").get(0).getAsJsonObject().get("key").getAsString();
    }

    @Test
    void keepsVisibleTextAndEscapesTheRest() {
        assertThat(AuditText.of("/app/ключ a+b")).isEqualTo("/app/ключ a+b");
        assertThat(AuditText.of("50%\n" + Character.toString(0x202e)))
                .isEqualTo("50%25%0A%E2%80%AE");
        assertThat(AuditText.of(ByteString.fromHex("61ff00d0"))).isEqualTo("a%FF%00%D0");
    }

    @Test
    void anyKeyStaysInItsLineAndCanBeRecovered() {
        Random random = new Random(1);
        for (int i = 0; i < 2000; i++) {
            byte[] noise = new byte[random.nextInt(40)];
            random.nextBytes(noise);
            ByteString key =
                    ByteString.copyFrom(noise).concat(ByteString.copyFromUtf8("\"}]}\n{\\%..."));
            assertThat(
                            decode(firstKey(lineOf(PutRequest.newBuilder().setKey(key).build())))
                                    .toByteArray())
                    .isEqualTo(key.toByteArray());
        }
    }

    @Test
    void marksAKeyThatWasCut() {
        String longest = "k".repeat(AuditText.BYTES_MAX);
        assertThat(AuditText.of(longest)).isEqualTo(longest);
        assertThat(AuditText.of(longest + "k")).isEqualTo(longest + "%...");
    }

    @Test
    void countsOmittedKeysAndNamesWritesFirst() {
        TxnRequest.Builder txn = TxnRequest.newBuilder();
        for (int i = 0; i < RequestSummary.KEYS_MAX + 9; i++) {
            txn.addCompareBuilder().setKey(ByteString.copyFromUtf8("c" + i));
        }
        txn.addFailureBuilder()
                .getRequestTxnBuilder()
                .addSuccessBuilder()
                .getRequestPutBuilder()
                .setKey(ByteString.copyFromUtf8("written"));
        JsonObject line = lineOf(txn.build());
        assertThat(firstKey(line)).isEqualTo("written");
        assertThat(line.getAsJsonArray("keys")).hasSize(RequestSummary.KEYS_MAX);
        assertThat(line.get("keys_omitted").getAsInt()).isEqualTo(10);
        assertThat(MethodKind.CHANGE.refine(txn.build())).isEqualTo(MethodKind.CHANGE);
        assertThat(MethodKind.CHANGE.refine(txn.clearFailure().build())).isEqualTo(MethodKind.READ);
    }

    @Test
    void boundsTheSizeOfAllKeys() {
        TxnRequest.Builder txn = TxnRequest.newBuilder();
        for (int i = 0; i < 128; i++) {
            txn.addSuccessBuilder()
                    .getRequestPutBuilder()
                    .setKey(ByteString.copyFrom(new byte[5000]));
        }
        JsonObject line = lineOf(txn.build());
        assertThat(line.toString()).hasSizeLessThan(RequestSummary.KEY_CHARACTERS_MAX + 4096);
        assertThat(line.getAsJsonArray("keys").size() + line.get("keys_omitted").getAsInt())
                .isEqualTo(128);
    }

    @Test
    void keepsOnlyTheListedPartOfAnError() {
        assertThat(KnownErrors.textOf(Status.INVALID_ARGUMENT.withDescription("bad value hidden")))
                .isNull();
        assertThat(
                        KnownErrors.textOf(
                                Status.UNAVAILABLE.withDescription(
                                        "etcdserver: no leader: hidden")))
                .isEqualTo("etcdserver: no leader");
    }

    @Test
    void omitsThePasswordOfAUrl() {
        JsonObject line =
                lineOf(
                        MemberAddRequest.newBuilder()
                                .addPeerURLs("http://u:hidden@127.0.0.1:1")
                                .build());
        assertThat(line.toString()).contains("127.0.0.1:1").doesNotContain("hidden");
    }
}
