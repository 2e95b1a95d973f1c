package io.jangada.kv.engine;

/** A read through {@link StorageEngine#cached} would have had to wait for the disk. */
public final class NotCachedException extends RuntimeException {

    private static final long serialVersionUID = 1;

    /** Creates an exception without a stack trace, because a cache miss is no error. */
    public NotCachedException() {
        super("the data is not cached", null, false, false);
    }
}
