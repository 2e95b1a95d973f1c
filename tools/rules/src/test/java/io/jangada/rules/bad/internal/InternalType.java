package io.jangada.rules.bad.internal;

/** An internal type, which may mention other internal types. */
public class InternalType {
    public InternalType copy() {
        return new InternalType();
    }

    /** An internal exception. */
    public static final class InternalException extends Exception {
        private static final long serialVersionUID = 1;
    }
}
