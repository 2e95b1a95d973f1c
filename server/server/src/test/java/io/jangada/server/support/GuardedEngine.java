package io.jangada.server.support;

import static java.util.Objects.requireNonNull;

import io.jangada.frontend.http.EventLoops;
import io.jangada.kv.engine.EngineException;
import io.jangada.kv.engine.EngineReader;
import io.jangada.kv.engine.NotCachedException;
import io.jangada.kv.engine.StorageEngine;
import io.jangada.testing.Await;

import java.lang.reflect.Field;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Modifier;
import java.lang.reflect.Proxy;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Wraps the engine under a running member's store. A read that could wait for the disk fails on an
 * event loop, and {@link #close} then fails the test.
 */
public final class GuardedEngine implements AutoCloseable {
    private final List<Throwable> violations = new CopyOnWriteArrayList<>();
    private final AtomicInteger diskReads = new AtomicInteger();

    private final AtomicLong recordsRead = new AtomicLong();
    private Map<?, ?> pinCounts = Map.of();

    /** Whether the engine's cache misses every read. */
    public volatile boolean cold = true;

    /** Whether reads fail, except those of the apply thread. */
    public volatile boolean failing;

    /** Wraps the engine of the member's store. */
    public GuardedEngine(TestMember member) throws ReflectiveOperationException {

        wrapReaders(member.replica().store(), Collections.newSetFromMap(new IdentityHashMap<>()));
    }

    /** Returns how many reads so far could have waited for the disk, outside the apply thread. */
    public int diskReads() {
        return diskReads.get();
    }

    /** Returns how many lookups and scanned records all threads have asked of the engine. */
    public long recordsRead() {
        return recordsRead.get();
    }

    /** Waits until the only pin is the one that the watch thread always holds. */
    public void awaitNoPins() {
        Await.until(() -> List.copyOf(pinCounts.values()).equals(List.of(1)));
    }

    @Override
    public void close() {
        if (!violations.isEmpty()) {
            throw new AssertionError("an event loop read from the disk", violations.getFirst());
        }
    }

    /** The store has no seam for this, so its references to the engine are replaced. */
    private void wrapReaders(Object owner, Set<Object> seen) throws ReflectiveOperationException {
        for (Field field : owner.getClass().getDeclaredFields()) {
            if (Modifier.isStatic(field.getModifiers())) {
                continue;
            }
            field.setAccessible(true);
            Object value = field.get(owner);
            if (value == null) {
                continue;
            }
            if (value.getClass()
                    .getPackageName()
                    .matches("io.jangada.kv(.store|.watch|.internal.*)?")) {
                if (!value.getClass().isHidden() && seen.add(value)) {
                    wrapReaders(value, seen);
                }
            } else if (value instanceof EngineReader reader) {
                field.set(owner, wrap(reader));
            } else if (field.getName().equals("pinCounts")) {
                pinCounts = (Map<?, ?>) value;
            }
        }
    }

    private EngineReader wrap(EngineReader reader) {
        boolean mayBlock = reader instanceof StorageEngine;
        Class<?> type = mayBlock ? StorageEngine.class : EngineReader.class;
        return (EngineReader)
                Proxy.newProxyInstance(
                        type.getClassLoader(),
                        new Class<?>[] {type},
                        (_, method, arguments) -> {
                            if (method.getDeclaringClass() == EngineReader.class) {
                                beforeRead(mayBlock);
                                countRecords(arguments);
                            }
                            try {
                                Object result = method.invoke(reader, arguments);
                                return result instanceof EngineReader cached
                                        ? wrap(cached)
                                        : result;
                            } catch (InvocationTargetException thrown) {
                                throw requireNonNull(thrown.getCause());
                            }
                        });
    }

    private void countRecords(Object[] arguments) {
        recordsRead.addAndGet(arguments[1] instanceof List<?> keys ? keys.size() : 1);
        int last = arguments.length - 1;
        if (arguments[last] instanceof EngineReader.Visitor visitor) {
            arguments[last] =
                    (EngineReader.Visitor)
                            (key, value) -> {
                                recordsRead.incrementAndGet();
                                return visitor.visit(key, value);
                            };
        }
    }

    private void beforeRead(boolean mayBlock) {
        Thread thread = Thread.currentThread();
        if (!mayBlock) {
            if (cold) {
                throw new NotCachedException();
            }
        } else if (thread.getName().startsWith(EventLoops.THREAD_NAME)) {
            IllegalStateException violation = new IllegalStateException("disk read on " + thread);
            violations.add(violation);
            throw violation;
        } else if (!thread.getName().startsWith("jangada-apply-")) {
            diskReads.incrementAndGet();
            if (failing) {
                throw EngineException.failure("cannot read 000007.sst", null);
            }
        }
    }
}
