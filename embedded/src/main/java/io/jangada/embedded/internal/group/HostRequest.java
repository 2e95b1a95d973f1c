package io.jangada.embedded.internal.group;

import io.jangada.embedded.FailureReason;
import io.jangada.embedded.RaftException;
import io.jangada.embedded.internal.Arguments;
import io.jangada.embedded.internal.member.RaftExceptions;
import io.jangada.raft.Bytes;

import java.io.IOException;

/**
 * One step that a host asks of another, or of itself. Every step is safe to repeat and to delay.
 * embedded/DESIGN.md describes the bytes.
 *
 * @param sender the URL of the asking host
 * @param receiver the URL under which the sender knows the asked host
 * @param from the URL that a move leaves; empty if it only adds a replica, and for other steps
 * @param to the URL that a move leads to
 */
public record HostRequest(
        Step step, String sender, String receiver, CatalogEntry entry, String from, String to) {
    private static final int VERSION = 1;

    /** The names are sent. */
    public enum Step {
        DESCRIBE,
        CHECK,
        RESERVE,
        START,
        AWAIT_READY,
        READMIT,
        REMOVE,
        DELETE,
        MOVE
    }

    /**
     * The group on the asked host after the step.
     *
     * @param entry with the latest members that the replica knows
     * @param codec the name of the command codec; empty if the state machine is untyped or unknown
     */
    record Response(CatalogEntry entry, boolean running, String codec) {
        public Bytes encode() {
            return encodeFields("OK", Boolean.toString(running), codec, entry.encode());
        }

        static Bytes encodeFailure(RaftException failure) {
            return encodeFields(
                    failure.reason().name(),
                    Boolean.toString(failure.mayHaveTakenEffect()),
                    "",
                    String.valueOf(failure.getMessage()));
        }

        /** Throws the {@link RaftException} of a step that has failed. */
        public static Response decode(Bytes bytes) {
            try {
                String[] fields = decodeFields(bytes, 4);
                boolean flag = Boolean.parseBoolean(fields[2]);
                if (!fields[1].equals("OK")) {
                    throw RaftExceptions.of(FailureReason.valueOf(fields[1]), fields[4], flag);
                }
                return new Response(CatalogEntry.decode(fields[4]), flag, fields[3]);
            } catch (IOException | IllegalArgumentException malformed) {
                throw RaftExceptions.asUnknown(unreadable(malformed));
            }
        }
    }

    public Bytes encode() {
        return encodeFields(step.name(), sender, receiver, from, to, entry.encode());
    }

    public static HostRequest decode(Bytes bytes) {
        try {
            String[] fields = decodeFields(bytes, 6);
            return new HostRequest(
                    Step.valueOf(fields[1]),
                    fields[2],
                    fields[3],
                    CatalogEntry.decode(fields[6]),
                    fields[4],
                    fields[5]);
        } catch (IOException | IllegalArgumentException malformed) {
            throw unreadable(malformed);
        }
    }

    /** Only the last field may have several lines. */
    private static Bytes encodeFields(String... fields) {
        return Bytes.utf8(VERSION + "\n" + String.join("\n", fields));
    }

    /** Returns the version and {@code count} fields. */
    private static String[] decodeFields(Bytes bytes, int count) throws IOException {
        if (bytes.size() > CatalogEntry.BYTES_MAX) {
            throw new IOException("it has " + bytes.size() + " bytes");
        }
        String[] fields = bytes.text().split("\n", count + 1);
        if (fields.length <= count || !fields[0].equals(Integer.toString(VERSION))) {
            throw new IOException("its format is not version " + VERSION);
        }
        return fields;
    }

    private static RaftException unreadable(Exception cause) {
        return RaftExceptions.of(
                FailureReason.UNSUPPORTED,
                "a message between hosts is malformed, or of a newer release: "
                        + Arguments.quote(String.valueOf(cause.getMessage())));
    }
}
