package io.jangada.database.internal.codec;

import io.jangada.kv.Compare;
import io.jangada.kv.Range;

/**
 * The codes of the compare and sort enums in log entries. They are part of the format and never
 * change.
 */
public final class EnumCodes {

    private EnumCodes() {}

    public static int of(Compare.Target target) {
        return switch (target) {
            case VERSION -> 0;
            case CREATE -> 1;
            case MOD -> 2;
            case VALUE -> 3;
            case LEASE -> 4;
        };
    }

    public static Compare.Target target(FieldDecoder from) {
        int number = from.oneByte();
        return switch (number) {
            case 0 -> Compare.Target.VERSION;
            case 1 -> Compare.Target.CREATE;
            case 2 -> Compare.Target.MOD;
            case 3 -> Compare.Target.VALUE;
            case 4 -> Compare.Target.LEASE;
            default -> throw from.malformed("unknown compare target " + number);
        };
    }

    public static int of(Compare.Relation relation) {
        return switch (relation) {
            case EQUAL -> 0;
            case GREATER -> 1;
            case LESS -> 2;
            case NOT_EQUAL -> 3;
        };
    }

    public static Compare.Relation relation(FieldDecoder from) {
        int number = from.oneByte();
        return switch (number) {
            case 0 -> Compare.Relation.EQUAL;
            case 1 -> Compare.Relation.GREATER;
            case 2 -> Compare.Relation.LESS;
            case 3 -> Compare.Relation.NOT_EQUAL;
            default -> throw from.malformed("unknown compare relation " + number);
        };
    }

    public static int of(Range.Order order) {
        return switch (order) {
            case NONE -> 0;
            case ASCENDING -> 1;
            case DESCENDING -> 2;
        };
    }

    public static int of(Range.Target target) {
        return switch (target) {
            case KEY -> 0;
            case VERSION -> 1;
            case CREATE -> 2;
            case MOD -> 3;
            case VALUE -> 4;
        };
    }

    public static Range.Sort sort(FieldDecoder from) {
        int order = from.oneByte();
        int target = from.oneByte();
        Range.Sort sort = Range.Sort.of(order, target);
        if (sort == null) {
            throw from.malformed("unknown sort order " + order + " or sort target " + target);
        }
        return sort;
    }
}
