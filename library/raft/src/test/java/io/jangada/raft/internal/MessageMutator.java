package io.jangada.raft.internal;

import io.jangada.raft.Entries;
import io.jangada.raft.Message;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.RecordComponent;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Generates the messages that differ from a given one in exactly one field. It omits the two kinds
 * that the driver filters out before the core: the largest possible term, and a vote request in
 * term 0.
 */
final class MessageMutator {
    private MessageMutator() {}

    /** Returns the variants of {@code sent} that the decoder would accept. */
    static List<Message> variantsOf(Message sent) {
        return records((Record) sent).stream()
                .map(Message.class::cast)
                .filter(message -> message.term() < Long.MAX_VALUE)
                .filter(message -> message.term() > 0 || !(message instanceof Message.RequestVote))
                .toList();
    }

    private static List<Object> mutate(Object value) {
        return switch (value) {
            case Long number -> numbers(number);
            case Boolean truth -> List.of(!truth);
            case Entries entries -> entries(entries);
            case Record parts -> records(parts);
            default -> List.of();
        };
    }

    private static List<Object> numbers(long value) {
        List<Object> variants = new ArrayList<>();
        for (long other : new long[] {0, 1, value - 1, value + 1, value + 1000, Long.MAX_VALUE}) {
            if (other >= 0 && other != value) {
                variants.add(other);
            }
        }
        return variants;
    }

    private static List<Object> entries(Entries sent) {
        long[] terms = new long[sent.count()];
        for (int i = 0; i < terms.length; i++) {
            terms[i] = sent.term(sent.first() + i);
        }
        List<Object> variants = new ArrayList<>();
        for (Object first : numbers(sent.first())) {
            attempt(variants, () -> Entries.none((long) first));
            attempt(variants, () -> Entries.of((long) first, terms, sent.sizes()));
        }
        for (Object term : sent.isEmpty() ? List.of() : numbers(sent.term(sent.first()))) {
            attempt(variants, () -> Entries.of(sent.first(), (long) term, sent.sizes()));
        }
        attempt(
                variants,
                () -> sent.with(new TreeMap<>(Map.of(sent.first(), TestServer.voters(2)))));
        return variants;
    }

    private static List<Object> records(Record sent) {
        RecordComponent[] components = sent.getClass().getRecordComponents();
        Class<?>[] types = new Class<?>[components.length];
        Object[] values = new Object[components.length];
        try {
            for (int i = 0; i < components.length; i++) {
                types[i] = components[i].getType();
                components[i].getAccessor().setAccessible(true);
                values[i] = components[i].getAccessor().invoke(sent);
            }
            List<Object> variants = new ArrayList<>();
            for (int i = 0; i < components.length; i++) {
                for (Object other : mutate(values[i])) {
                    Object[] changed = values.clone();
                    changed[i] = other;
                    attempt(variants, () -> make(sent, types, changed));
                }
            }
            return variants;
        } catch (ReflectiveOperationException broken) {
            throw new LinkageError(broken.getMessage(), broken);
        }
    }

    private static Object make(Record sent, Class<?>[] types, Object[] values)
            throws ReflectiveOperationException {
        try {
            return sent.getClass().getDeclaredConstructor(types).newInstance(values);
        } catch (InvocationTargetException refused) {
            if (refused.getCause() instanceof IllegalStateException impossible) {
                throw impossible;
            }
            throw refused;
        }
    }

    private interface Factory {
        Object make() throws ReflectiveOperationException;
    }

    /** Adds the value unless its constructor rejects it. */
    private static void attempt(List<Object> variants, Factory factory) {
        try {
            variants.add(factory.make());
        } catch (IllegalStateException impossible) {
            // the decoder would reject it too
        } catch (ReflectiveOperationException broken) {
            throw new LinkageError(broken.getMessage(), broken);
        }
    }
}
