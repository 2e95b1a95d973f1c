package io.jangada.playground.http;

/** Ends a request with an HTTP error status and a message for the user. */
final class RefusedRequest extends Exception {
    private static final long serialVersionUID = 1;

    private final int status;

    RefusedRequest(int status, String message) {
        super(message);
        this.status = status;
    }

    int status() {
        return status;
    }
}
