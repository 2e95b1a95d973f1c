package io.jangada.simtools.explore.model;

import static java.util.Objects.requireNonNull;

import io.jangada.node.internal.protocol.Protocol;
import io.jangada.node.internal.protocol.ProtocolSettings;
import io.jangada.node.storage.Payload;
import io.jangada.raft.Bytes;
import io.jangada.raft.Members;
import io.jangada.raft.internal.Codec;
import io.jangada.raft.internal.Raft;

import org.jspecify.annotations.Nullable;

import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;

/**
 * Encodes the state of a {@link Protocol} beside its core, so that equal states have equal bytes.
 * It finds the fields by reflection, so no rule can keep state that the model checker misses. One
 * walk serves both directions: each method takes a value, and returns the value to assign. A final
 * field of a type outside the rules is a setting.
 */
final class RuleCodec {
    private static final ClassValue<List<Field>> FIELDS =
            new ClassValue<>() {
                @Override
                protected List<Field> computeValue(Class<?> type) {
                    int skipped = Modifier.STATIC | Modifier.TRANSIENT;
                    Field[] fields = type.getDeclaredFields();
                    Field.setAccessible(fields, true);
                    return Arrays.stream(fields)
                            .filter(field -> (field.getModifiers() & skipped) == 0)
                            .toList();
                }
            };

    private final boolean decoding;
    private final ByteBuffer buffer;

    /** The rules refer to each other, and each has one instance. */
    private final List<Class<?>> visited = new ArrayList<>();

    private RuleCodec(boolean decoding, ByteBuffer buffer, Protocol protocol) {
        this.decoding = decoding;
        this.buffer = buffer;
        try {
            fields(protocol);
        } catch (ReflectiveOperationException unsupported) {
            throw new LinkageError("cannot copy the state of a rule", unsupported);
        }
    }

    static Bytes encode(Protocol protocol) {
        return Bytes.copyOf(
                new RuleCodec(false, ByteBuffer.allocate(4096), protocol).buffer.flip());
    }

    /** Takes over {@code core}. The timers of {@code rules} resume at the first step. */
    static Protocol decode(Raft core, Bytes rules, ProtocolSettings settings) {
        Protocol protocol = Protocol.around(core, settings);
        var _ = new RuleCodec(true, rules.buffer(), protocol);
        return protocol;
    }

    private Object fields(Object rule) throws ReflectiveOperationException {
        for (Field field : FIELDS.get(rule.getClass())) {
            Class<?> type = field.getType();
            if (!Modifier.isFinal(field.getModifiers())) {
                field.set(rule, value(field.getGenericType(), field.get(rule)));
            } else if (type.isArray()
                    || field.get(rule) instanceof Map
                    || field.get(rule) instanceof Collection) {
                value(field.getGenericType(), field.get(rule));
            } else if (isRule(type) && !visited.contains(type)) {
                visited.add(type);
                fields(field.get(rule));
            }
        }
        return rule;
    }

    private static boolean isRule(Class<?> type) {
        return !type.isRecord() && type.getPackageName().equals(Protocol.class.getPackageName());
    }

    @SuppressWarnings("unchecked")
    private @Nullable Object value(Type generic, @Nullable Object value)
            throws ReflectiveOperationException {
        if (generic instanceof ParameterizedType container) {
            Type[] arguments = container.getActualTypeArguments();
            return value instanceof Map
                    ? map(arguments, (Map<Object, Object>) value)
                    : collection(arguments[0], (Collection<Object>) requireNonNull(value));
        }
        Class<?> type = (Class<?>) generic;
        if (type == long.class || type == Long.class || type == int.class) {
            long number = number(value instanceof Number given ? given.longValue() : 0);
            return type == int.class ? (Object) (int) number : (Object) number;
        } else if (value instanceof long[] numbers) {
            Arrays.setAll(numbers, i -> number(numbers[i]));
            return numbers;
        } else if (type == boolean.class) {
            return number(Boolean.TRUE.equals(value) ? 1 : 0) != 0;
        }
        return number(value == null ? 0 : 1) == 0 ? null : object(type, value);
    }

    private Object object(Class<?> type, @Nullable Object value)
            throws ReflectiveOperationException {
        if (type.isEnum()) {
            List<?> constants = Arrays.asList(type.getEnumConstants());
            return constants.get((int) number(constants.indexOf(value)));
        } else if (type == String.class) {
            return new String(bytes(Bytes.utf8(String.valueOf(value))), StandardCharsets.UTF_8);
        } else if (type == Members.class) {
            Bytes encoded = value instanceof Members given ? Codec.encode(given) : Bytes.EMPTY;
            return Payload.members(Bytes.owned(bytes(encoded)));
        }
        Constructor<?> constructor = type.getDeclaredConstructors()[0];
        constructor.setAccessible(true);
        @Nullable Object[] arguments = new Object[constructor.getParameterCount()];
        if (!type.isRecord()) {
            return fields(value == null ? constructor.newInstance(arguments) : value);
        }
        for (int i = 0; i < arguments.length; i++) {
            Field component = FIELDS.get(type).get(i);
            arguments[i] =
                    value(component.getGenericType(), value == null ? null : component.get(value));
        }
        return constructor.newInstance(arguments);
    }

    /** A sorted set is filled in place, and a list is replaced. */
    private Collection<Object> collection(Type element, Collection<Object> values)
            throws ReflectiveOperationException {
        List<Object> given = new ArrayList<>(values);
        Collection<Object> result = values instanceof TreeSet ? values : new ArrayList<>();
        for (int i = 0, size = (int) number(given.size()); i < size; i++) {
            result.add(value(element, decoding ? null : given.get(i)));
        }
        return result;
    }

    private Map<Object, Object> map(Type[] types, Map<Object, Object> map)
            throws ReflectiveOperationException {
        for (Object key : collection(types[0], new ArrayList<>(map.keySet()))) {
            map.put(key, value(types[1], map.get(key)));
        }
        return map;
    }

    private byte[] bytes(Bytes value) {
        byte[] all = Arrays.copyOf(value.toArray(), (int) number(value.size()));
        for (int i = 0; i < all.length; i++) {
            all[i] = (byte) number(all[i]);
        }
        return all;
    }

    /** Most values take one byte. The others follow {@link Byte#MIN_VALUE}. */
    private long number(long value) {
        if (decoding) {
            byte small = buffer.get();
            return small == Byte.MIN_VALUE ? buffer.getLong() : small;
        }
        if (value > Byte.MIN_VALUE && value <= Byte.MAX_VALUE) {
            buffer.put((byte) value);
        } else {
            buffer.put(Byte.MIN_VALUE).putLong(value);
        }
        return value;
    }
}
