package io.jangada.frontend.call;

import io.jangada.frontend.http.HttpExchange;

/**
 * Clients differ in which response makes them repeat a write on another member. Each of these
 * responses means that nothing was done, so a wrong guess is safe. See DESIGN.md.
 */
public enum ClientKind {
    /** etcd's Go client repeats a write only after certain error texts. */
    GO,

    /** jetcd repeats no write, but gRPC does so once if the server refuses the stream. */
    JETCD,

    /** Jangada's client knows the error's text, and chooses its endpoints itself. */
    JANGADA,
    /** Patroni uses the JSON gateway, and asks for the members before it logs in. */
    PATRONI,
    /** Another cluster that follows this one, and must drain it when it is fenced. */
    STANDBY,

    /** The rest leave an error to the application. */
    OTHER;

    /** Whether the client repeats a refused call, and resumes a watch, on another endpoint. */
    public boolean failsOver() {
        return this == GO || this == JETCD || this == JANGADA;
    }

    /** Whether gRPC chooses the client's endpoint, so that only a GOAWAY makes it prefer others. */
    public boolean isBalancedByGrpc() {
        return this == GO || this == JETCD;
    }

    /** Recognizes the sender of a gRPC request. */
    public static ClientKind of(HttpExchange exchange) {
        String agent = exchange.header("user-agent");
        if (agent == null) {
            return OTHER;
        }
        if (agent.contains("grpc-go/")) {
            return GO;
        }
        if (agent.startsWith("jangada-standby ")) {
            return STANDBY;
        }
        if (agent.startsWith("jangada ")) {
            return JANGADA;
        }
        // jetcd does not name itself, and sets no deadline.
        return agent.startsWith("grpc-java") && exchange.header("grpc-timeout") == null
                ? JETCD
                : OTHER;
    }
}
