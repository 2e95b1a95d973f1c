package io.jangada.standby.state;

import io.jangada.kv.Key;

/**
 * Shows a key in a message. {@link StandbyMachine} stores such a message in the replicated state,
 * so the members of all releases must produce the same text.
 */
public final class KeyText {
    private static final int SHOWN_BYTES_MAX = 200;

    private KeyText() {}

    /** Returns the key in quotes, with each byte that is not printable ASCII escaped. */
    public static String quote(Key key) {
        StringBuilder text = new StringBuilder("\"");
        for (int i = 0; i < Math.min(key.size(), SHOWN_BYTES_MAX); i++) {
            int next = key.at(i);
            boolean plain = next >= ' ' && next <= '~' && next != '"' && next != '\\';
            text.append(plain ? String.valueOf((char) next) : "\\x%02x".formatted(next));
        }
        return text.append(key.size() > SHOWN_BYTES_MAX ? "\"..." : "\"").toString();
    }
}
