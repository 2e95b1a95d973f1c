package io.jangada.kv.internal.mvcc;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;

/** Looks up the handles with which readers and the writer update a field atomically. */
public final class VarHandles {

    private VarHandles() {}

    /** Returns the handle of a field of the class that created {@code lookup}. */
    public static VarHandle field(MethodHandles.Lookup lookup, String name, Class<?> type) {
        try {
            return lookup.findVarHandle(lookup.lookupClass(), name, type);
        } catch (ReflectiveOperationException missing) {
            throw new LinkageError(lookup.lookupClass() + " has no field " + name, missing);
        }
    }
}
