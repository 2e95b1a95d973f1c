package io.jangada.sim.testkit;

import io.jangada.raft.Bytes;

import org.jspecify.annotations.Nullable;

import java.lang.reflect.Array;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Deque;
import java.util.HexFormat;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Renders an object's content as text that depends neither on identity nor on hash order, so that
 * objects without {@code equals} can be compared, and mutable ones as they were at one moment.
 *
 * <p>Whatever cannot be read renders as a constant, so it may hide a difference but never invents
 * one.
 */
final class Content {
    private static final int DEPTH_MAX = 16;

    /** Bounds the work for a densely linked graph, whose objects are reached on many paths. */
    private static final int OBJECTS_MAX = 1_000_000;

    private static final String UNREADABLE = "?";

    private final Set<Object> path = Collections.newSetFromMap(new IdentityHashMap<>());
    private int objects;

    private Content() {}

    static String of(@Nullable Object value) {
        Content content = new Content();
        try {
            String text = content.render(value);
            return content.objects > OBJECTS_MAX ? UNREADABLE : text;
        } catch (RuntimeException thrown) {
            return UNREADABLE;
        }
    }

    /** Returns the declared and inherited fields that can be read, static ones included. */
    static List<Field> readableFields(Class<?> type) {
        List<Field> fields = new ArrayList<>();
        for (Class<?> each = type; each != null; each = each.getSuperclass()) {
            for (Field field : each.getDeclaredFields()) {
                if (!field.isSynthetic() && field.trySetAccessible()) {
                    fields.add(field);
                }
            }
        }
        return fields;
    }

    static @Nullable Object read(Field field, Object owner) {
        try {
            return field.get(owner);
        } catch (IllegalAccessException denied) {
            return UNREADABLE;
        }
    }

    private String render(@Nullable Object value) {
        if (value == null) {
            return "null";
        }
        if (++objects > OBJECTS_MAX || path.size() == DEPTH_MAX || !path.add(value)) {
            return UNREADABLE;
        }
        String text = renderByType(value);
        path.remove(value);
        return text;
    }

    private String renderByType(Object value) {
        return switch (value) {
            case CharSequence text -> "\"" + text + "\"";
            case Enum<?> constant -> constant.name();
            case Bytes bytes -> hex(bytes.toArray());
            case byte[] bytes -> hex(bytes);
            case ByteBuffer buffer -> hex(Bytes.copyOf(buffer.duplicate()).toArray());
            case Optional<?> optional -> "Optional" + inOrder(optional.stream());
            case AtomicReference<?> reference -> render(reference.get());
            case AtomicBoolean flag -> flag.toString();
            case Throwable thrown -> thrown.toString();
            case List<?> list -> inOrder(list.stream());
            case Deque<?> deque -> inOrder(deque.stream());
            case Collection<?> collection -> sorted(collection.stream());
            case Map<?, ?> map -> sorted(map.entrySet().stream());
            case Map.Entry<?, ?> entry -> render(entry.getKey()) + "=" + render(entry.getValue());
            default -> value.getClass().isArray() ? renderArray(value) : renderObject(value);
        };
    }

    private static String hex(byte[] bytes) {
        return "hex " + HexFormat.of().formatHex(bytes);
    }

    private String inOrder(Stream<?> elements) {
        return elements.map(this::render).collect(Collectors.joining(", ", "[", "]"));
    }

    private String sorted(Stream<?> elements) {
        return elements.map(this::render).sorted().collect(Collectors.joining(", ", "{", "}"));
    }

    private String renderArray(Object array) {
        return inOrder(
                IntStream.range(0, Array.getLength(array)).mapToObj(i -> Array.get(array, i)));
    }

    private String renderObject(Object value) {
        Class<?> type = value.getClass();
        if (type.isHidden()) {
            return UNREADABLE;
        }
        if (type.getName().startsWith("java.")) {
            return value instanceof Number || hasEquals(type) ? value.toString() : UNREADABLE;
        }
        return readableFields(type).stream()
                .filter(field ->
                        (field.getModifiers() & (Modifier.STATIC | Modifier.TRANSIENT)) == 0)
                .map(field -> field.getName() + "=" + render(read(field, value)))
                .collect(Collectors.joining(", ", type.getSimpleName() + "[", "]"));
    }

    private static boolean hasEquals(Class<?> type) {
        try {
            return type.getMethod("equals", Object.class).getDeclaringClass() != Object.class;
        } catch (NoSuchMethodException impossible) {
            throw new IllegalStateException(impossible);
        }
    }
}
