package io.jangada.rules.bad;

import io.jangada.rules.bad.cli.CliType;
import io.jangada.rules.bad.internal.InternalType;

import java.util.List;

/** Mentions internal types in its API, in every position of a declaration. */
public class Leaking {
    public final InternalType field;

    public Leaking(InternalType field) {
        this.field = field;
    }

    public InternalType result() {
        return field;
    }

    public void parameter(CliType value) {}

    public void array(InternalType[] values) {}

    public void typeArgument(List<? extends InternalType> values) {}

    public <T extends InternalType> void bound(List<T> values) {}

    public void thrown() throws InternalType.InternalException {}

    protected void forSubclasses(InternalType value) {}

    /** Allowed, because users cannot call it. */
    void packagePrivate(InternalType value) {}

    /** Allowed, because the signature does not mention the type. */
    public Object inBodyOnly() {
        return new InternalType();
    }

    /** Extends an internal class. */
    public static final class Subclass extends InternalType {}

    /** Implements an interface of the command line. */
    public static final class Implementation implements CliType {}

    /** Bounds a type parameter by an internal class. */
    public static final class Bounded<T extends InternalType> {
        void accept(T value) {}
    }

    /** Allowed, because users cannot name this class. */
    static final class NotExported {
        public void parameter(InternalType value) {}
    }
}
