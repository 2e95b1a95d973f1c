package io.jangada.cli.output;

import static com.google.common.base.CaseFormat.UPPER_CAMEL;
import static com.google.common.base.CaseFormat.UPPER_UNDERSCORE;

import io.jangada.cli.text.ByteText;
import io.jangada.cli.text.CommandConsole;
import io.jangada.client.CallException;

/** Formats a failed call as etcdctl reports it, because scripts match on those messages. */
public final class EtcdctlErrors {
    private static final String DEADLINE_EXCEEDED = "context deadline exceeded";

    private EtcdctlErrors() {}

    /** Returns the message of etcd's Go client for this failure, as {@link ByteText}. */
    public static String format(CallException failure) {
        String message = String.valueOf(failure.getMessage());
        if (message.startsWith("etcdserver: ")) {
            return ByteText.of(message);
        }
        return switch (failure.code()) {
            case "DEADLINE_EXCEEDED", "UNAVAILABLE" -> DEADLINE_EXCEEDED;
            default ->
                    "rpc error: code = %s desc = %s"
                            .formatted(
                                    UPPER_UNDERSCORE.to(UPPER_CAMEL, failure.code()),
                                    ByteText.of(message));
        };
    }

    /** Like {@link #format}, but first prints the cause as a warning if that message hides it. */
    public static String warnAndFormat(CallException failure, CommandConsole console) {
        String formatted = format(failure);
        if (formatted.equals(DEADLINE_EXCEEDED)) {
            console.err("warning: " + ByteText.of(String.valueOf(failure.getMessage())) + "\n");
        }
        return formatted;
    }
}
