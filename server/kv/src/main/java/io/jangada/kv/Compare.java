package io.jangada.kv;

/**
 * One condition of a {@link Txn}, evaluated on the store as it was before the transaction. It must
 * hold for every existing key in the range. If no key exists, the version, revisions and lease
 * count as 0, and a comparison of the value is always false, even with {@code NOT_EQUAL}.
 *
 * @param number the numeric operand; must be 0 if the target is the value
 * @param value the value operand; must be empty unless the target is the value
 */
public record Compare(
        KeyRange keyRange, Target target, Relation relation, long number, Value value) {

    /** The field of a key that is compared. */
    public enum Target {
        VERSION,
        CREATE,
        MOD,
        VALUE,
        LEASE
    }

    /** The required relation of the stored field to the operand. */
    public enum Relation {
        EQUAL,
        GREATER,
        LESS,
        NOT_EQUAL
    }

    public Compare {
        if (target == Target.VALUE ? number != 0 : !value.isEmpty()) {
            throw new IllegalArgumentException(
                    "a compare of "
                            + target
                            + " must not have a "
                            + (target == Target.VALUE ? "numeric" : "value")
                            + " operand");
        }
    }

    /** Compares a number: any target but {@link Target#VALUE}. */
    public static Compare of(KeyRange keyRange, Target target, Relation relation, long number) {
        return new Compare(keyRange, target, relation, number, Value.EMPTY);
    }

    /** Compares the value. */
    public static Compare of(KeyRange keyRange, Relation relation, Value value) {
        return new Compare(keyRange, Target.VALUE, relation, 0, value);
    }
}
