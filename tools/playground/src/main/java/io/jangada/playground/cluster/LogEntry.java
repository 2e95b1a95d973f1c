package io.jangada.playground.cluster;

import io.jangada.node.storage.Payload;
import io.jangada.playground.timeline.LogView;
import io.jangada.raft.Bytes;
import io.jangada.raft.Members;

/** An entry with its payload. The only command sets the variable x to a number. */
record LogEntry(long term, Payload payload) {
    /** The content of the entries that a scene starts with. It leaves x alone and has no label. */
    static final Payload PRELOADED = new Payload(Payload.Kind.COMMAND, Bytes.EMPTY);

    static Payload command(long value) {
        return new Payload(Payload.Kind.COMMAND, Bytes.utf8(Long.toString(value)));
    }

    boolean isWrite() {
        return payload.kind() == Payload.Kind.COMMAND && payload.size() > 0;
    }

    boolean isConfiguration() {
        return payload.kind() == Payload.Kind.CONFIGURATION;
    }

    long value() {
        return Long.parseLong(payload.bytes().text());
    }

    Members members() {
        return Payload.members(payload.bytes());
    }

    LogView.Entry view() {
        return new LogView.Entry(term, label());
    }

    String label() {
        return switch (payload.kind()) {
            case NO_OP -> "no-op";
            case COMMAND -> isWrite() ? "x=" + value() : "";
            case CONFIGURATION -> members().isJoint() ? "joint" : "config";
        };
    }
}
