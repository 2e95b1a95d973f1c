package io.jangada.standby.state;

import io.jangada.database.internal.codec.AuthCodec;
import io.jangada.database.internal.codec.FieldDecoder;
import io.jangada.database.internal.codec.FieldEncoder;
import io.jangada.kv.Histories;
import io.jangada.kv.History;
import io.jangada.kv.Key;
import io.jangada.kv.auth.AuthStore;
import io.jangada.raft.Bytes;

import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Encodes a public record as its components, so its declaration is a stored format. {@link Bytes}
 * in the last component, a {@link History} and an {@link AuthStore.State} take the rest of the
 * input.
 */
public final class RecordCodec {
    private static final Map<Class<?>, RecordComponent[]> COMPONENTS = new ConcurrentHashMap<>();

    private RecordCodec() {}

    /** Writes the fields in order, as if they were the components of a record. */
    public static void write(FieldEncoder to, Object... fields) {
        for (int at = 0; at < fields.length; at++) {
            writeField(to, fields[at], at == fields.length - 1);
        }
    }

    @SuppressWarnings("EnumOrdinal") // The enums say that their positions are stored.
    private static void writeField(FieldEncoder to, Object field, boolean isLast) {
        switch (field) {
            case Long number -> to.signed(number);
            case Integer count -> to.unsigned(count);
            case Boolean flag -> to.oneByte(flag ? 1 : 0);
            case Enum<?> constant -> to.oneByte(constant.ordinal());
            case String text -> to.key(Key.of(text));
            case Bytes rest when isLast -> to.append(rest);
            case Bytes bytes -> write(to, bytes.size(), bytes);
            case List<?> items -> {
                to.unsigned(items.size());
                items.forEach(item -> writeField(to, item, false));
            }
            case History history ->
                    to.append(Bytes.owned(new Histories(List.of(history)).encode()));
            case AuthStore.State auth when auth.equals(AuthStore.State.INITIAL) -> {}
            case AuthStore.State auth -> AuthCodec.writeState(auth, to);
            default -> write(to, fieldsOf((Record) field));
        }
    }

    private static Object[] fieldsOf(Record record) {
        RecordComponent[] components = componentsOf(record.getClass());
        Object[] fields = new Object[components.length];
        try {
            for (int at = 0; at < fields.length; at++) {
                fields[at] = components[at].getAccessor().invoke(record);
            }
            return fields;
        } catch (ReflectiveOperationException broken) {
            throw new LinkageError("cannot read a " + record.getClass(), broken);
        }
    }

    public static <T> T read(FieldDecoder from, Class<T> type) {
        return type.cast(readField(from, type, false));
    }

    private static Object readField(FieldDecoder from, Type field, boolean isLast) {
        if (field instanceof ParameterizedType list) {
            return from.list(() -> readField(from, list.getActualTypeArguments()[0], false));
        }
        Class<?> type = (Class<?>) field;
        if (type == long.class) {
            return from.signed();
        } else if (type == int.class) {
            return (int) from.unsigned();
        } else if (type == boolean.class) {
            return from.flag();
        } else if (type.isEnum()) {
            return from.oneOf(List.of(type.getEnumConstants()), type.getSimpleName());
        } else if (type == String.class) {
            return from.key().toString();
        } else if (type == Bytes.class) {
            return isLast ? from.rest() : Bytes.owned(from.value().array());
        } else if (type == History.class) {
            return Histories.decode(from.rest().buffer()).all().getFirst();
        } else if (type == AuthStore.State.class) {
            return from.remaining() == 0 ? AuthStore.State.INITIAL : AuthCodec.readState(from);
        }
        return readRecord(from, type);
    }

    private static Object readRecord(FieldDecoder from, Class<?> type) {
        RecordComponent[] components = componentsOf(type);
        Class<?>[] types = new Class<?>[components.length];
        Object[] fields = new Object[components.length];
        for (int at = 0; at < fields.length; at++) {
            types[at] = components[at].getType();
            fields[at] = readField(from, components[at].getGenericType(), at == fields.length - 1);
        }
        try {
            return type.getConstructor(types).newInstance(fields);
        } catch (ReflectiveOperationException broken) {
            throw new LinkageError("cannot create a " + type, broken);
        }
    }

    private static RecordComponent[] componentsOf(Class<?> type) {
        return COMPONENTS.computeIfAbsent(type, Class::getRecordComponents);
    }
}
