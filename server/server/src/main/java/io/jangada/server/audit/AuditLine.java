package io.jangada.server.audit;

import com.google.gson.JsonObject;

import io.grpc.Status;
import io.jangada.tls.Names;
import io.netty.util.NetUtil;

import org.jspecify.annotations.Nullable;

import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;

import javax.net.ssl.SSLSession;

/** One line of the audit log, in which the fields keep the order of their addition. */
final class AuditLine {
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH:mm:ss.SSSSSS'Z'", Locale.ROOT)
                    .withZone(ZoneOffset.UTC);

    private final JsonObject fields = new JsonObject();

    AuditLine(String kind) {
        add("time", Instant.now());
        add("kind", kind);
    }

    AuditLine(MethodKind kind) {
        this(kind.name().toLowerCase(Locale.ROOT));
    }

    AuditLine addClient(String user, @Nullable SSLSession session, InetAddress address) {
        add("user", AuditText.of(user));
        add("certificate", AuditText.of(Names.ofPeer(session)));
        return add("address", NetUtil.toAddressString(address));
    }

    AuditLine addOutcome(String outcome, Status status) {
        add("outcome", outcome);
        return status.isOk()
                ? this
                : add("code", status.getCode().name()).add("error", KnownErrors.textOf(status));
    }

    AuditLine add(@Nullable RequestSummary request) {
        if (request != null) {
            request.addTo(fields);
        }
        return this;
    }

    /** Adds nothing for a text that is null or empty. */
    AuditLine add(String field, @Nullable String text) {
        if (text != null && !text.isEmpty()) {
            fields.addProperty(field, text);
        }
        return this;
    }

    AuditLine add(String field, Instant time) {
        return add(field, TIME.format(time));
    }

    AuditLine add(String field, long number) {
        fields.addProperty(field, number);
        return this;
    }

    AuditLine add(String field, boolean value) {
        fields.addProperty(field, value);
        return this;
    }

    byte[] encode() {
        return (fields + "\n").getBytes(StandardCharsets.UTF_8);
    }
}
