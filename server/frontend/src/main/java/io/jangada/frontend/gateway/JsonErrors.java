package io.jangada.frontend.gateway;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;

import io.grpc.Status;
import io.jangada.frontend.admission.ResponseErrors;
import io.netty.handler.codec.http.HttpResponseStatus;

import java.util.Objects;

/**
 * Formats gRPC errors as JSON. An error has the fields of both etcd 3.4 and etcd 3.6, because
 * clients look for either.
 */
final class JsonErrors {
    private JsonErrors() {}

    /** Returns the error as the body of a unary response. */
    static String body(Status status) {
        JsonObject body = common(status);
        body.add("error", body.get("message"));
        return body.toString();
    }

    /** Returns the error as the last response of a stream has it. */
    static String ofStream(Status status) {
        HttpResponseStatus http = httpStatus(status);
        JsonObject error = common(status);
        error.addProperty("grpc_code", status.getCode().value());
        error.addProperty("http_code", http.code());
        error.addProperty("http_status", http.reasonPhrase());
        return error.toString();
    }

    private static JsonObject common(Status status) {
        String text = Objects.requireNonNullElse(status.getDescription(), status.getCode().name());
        JsonObject common = new JsonObject();
        common.addProperty("message", ResponseErrors.abbreviate(text));
        common.addProperty("code", status.getCode().value());
        common.add("details", new JsonArray());
        return common;
    }

    static HttpResponseStatus httpStatus(Status status) {
        return switch (status.getCode()) {
            case OK -> HttpResponseStatus.OK;
            case INVALID_ARGUMENT, FAILED_PRECONDITION, OUT_OF_RANGE ->
                    HttpResponseStatus.BAD_REQUEST;
            case UNAUTHENTICATED -> HttpResponseStatus.UNAUTHORIZED;
            case PERMISSION_DENIED -> HttpResponseStatus.FORBIDDEN;
            case NOT_FOUND -> HttpResponseStatus.NOT_FOUND;
            case ALREADY_EXISTS, ABORTED -> HttpResponseStatus.CONFLICT;
            case RESOURCE_EXHAUSTED -> HttpResponseStatus.TOO_MANY_REQUESTS;
            case UNAVAILABLE -> HttpResponseStatus.SERVICE_UNAVAILABLE;
            case DEADLINE_EXCEEDED -> HttpResponseStatus.GATEWAY_TIMEOUT;
            case UNIMPLEMENTED -> HttpResponseStatus.NOT_IMPLEMENTED;
            case CANCELLED, UNKNOWN, INTERNAL, DATA_LOSS ->
                    HttpResponseStatus.INTERNAL_SERVER_ERROR;
        };
    }
}
