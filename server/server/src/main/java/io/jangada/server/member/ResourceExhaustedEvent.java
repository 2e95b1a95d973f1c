package io.jangada.server.member;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.SymbolLookup;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.util.function.IntConsumer;

/**
 * Subscribes to the JVM TI event ResourceExhausted, which the JVM posts before it throws an {@link
 * OutOfMemoryError} for the heap, for class metadata or for a new thread. No other hook sees an
 * error that a library or a {@code CompletableFuture} then swallows. The option {@code
 * -XX:+ExitOnOutOfMemoryError} does too, but it cannot be set in a running JVM, and it exits with
 * 3, which tells an operator that the member was removed and that its data can be deleted.
 *
 * <p>The numbers are those of {@code jni.h} and {@code jvmti.h}; their specifications fix them.
 */
@SuppressWarnings("restricted")
final class ResourceExhaustedEvent {
    /** Set in the event's flags if the Java heap is exhausted. */
    static final int JAVA_HEAP = 0x2;

    /** Set in the event's flags if a thread could not be created. */
    static final int THREADS = 0x4;

    // Positions in the function tables, from 0.
    private static final int GET_ENV = 6;
    private static final int SET_EVENT_NOTIFICATION_MODE = 1;
    private static final int SET_EVENT_CALLBACKS = 121;
    private static final int ADD_CAPABILITIES = 141;

    private static final int JVMTI_VERSION_1_1 = 0x30010100;
    private static final int JVMTI_ENABLE = 1;
    private static final int FIRST_EVENT = 50;
    private static final int RESOURCE_EXHAUSTED = 80;

    /** can_generate_resource_exhaustion_heap_events and ..._threads_events, of 128 bits. */
    private static final long CAPABILITIES = 1L << 39 | 1L << 40;

    /**
     * The event's parameters up to its flags. The pointers arrive as longs, because a MemorySegment
     * would have to be allocated.
     */
    private static final FunctionDescriptor CALLBACK =
            FunctionDescriptor.ofVoid(JAVA_LONG, JAVA_LONG, JAVA_INT);

    /**
     * Serves for all functions here, because linking each further type would slow down every start.
     * A 64-bit platform passes four ints or pointers in the same registers, and a function ignores
     * those that it does not declare.
     */
    private static final FunctionDescriptor FUNCTION =
            FunctionDescriptor.of(JAVA_INT, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG);

    private static final Linker LINKER = Linker.nativeLinker();

    private ResourceExhaustedEvent() {}

    /**
     * Calls {@code listener} with the event's flags, on the thread that ran out of memory. The
     * listener must not allocate or throw. It is called once with 0 during this call, so that the
     * call path is linked while there is still memory.
     *
     * @throws UnsupportedOperationException if this JVM or platform does not offer the event
     */
    static void subscribe(IntConsumer listener) {
        if (ADDRESS.byteSize() != Long.BYTES
                || ByteOrder.nativeOrder() != ByteOrder.LITTLE_ENDIAN) {
            throw new UnsupportedOperationException("the platform is not 64-bit little-endian");
        }
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment callback = callback(listener);
            int _ = call(callback, 0, 0, 0);
            enable(environment(arena), callback, arena);
        } catch (Throwable unavailable) { // method handles declare Throwable
            throw new UnsupportedOperationException(unavailable.getMessage(), unavailable);
        }
    }

    private static MemorySegment callback(IntConsumer listener)
            throws ReflectiveOperationException {
        MethodHandle accept =
                MethodHandles.publicLookup()
                        .findVirtual(
                                IntConsumer.class,
                                "accept",
                                MethodType.methodType(void.class, int.class))
                        .bindTo(listener);
        MethodHandle flagsOnly = MethodHandles.permuteArguments(accept, CALLBACK.toMethodType(), 2);
        return LINKER.upcallStub(flagsOnly, CALLBACK, Arena.global());
    }

    private static MemorySegment environment(Arena arena) throws Throwable {
        Path library =
                Path.of(
                        System.getProperty("java.home"),
                        "lib",
                        "server",
                        System.mapLibraryName("jvm"));
        MemorySegment createdVms =
                SymbolLookup.libraryLookup(library, Arena.global())
                        .findOrThrow("JNI_GetCreatedJavaVMs");
        MemorySegment out = arena.allocate(ADDRESS);
        check(
                "JNI_GetCreatedJavaVMs",
                call(createdVms, out.address(), 1, arena.allocate(JAVA_INT).address()));
        MemorySegment vm = out.get(ADDRESS, 0);
        if (vm.address() == 0) {
            throw new UnsupportedOperationException(library + " is not the running JVM");
        }
        check("GetEnv", callMethod(vm, GET_ENV, out.address(), JVMTI_VERSION_1_1));
        return out.get(ADDRESS, 0);
    }

    private static void enable(MemorySegment jvmti, MemorySegment callback, Arena arena)
            throws Throwable {
        MemorySegment capabilities = arena.allocateFrom(JAVA_LONG, CAPABILITIES, 0L);
        check("AddCapabilities", callMethod(jvmti, ADD_CAPABILITIES, capabilities.address(), 0));

        MemorySegment callbacks = arena.allocate(ADDRESS, RESOURCE_EXHAUSTED - FIRST_EVENT + 1);
        callbacks.setAtIndex(ADDRESS, RESOURCE_EXHAUSTED - FIRST_EVENT, callback);
        check(
                "SetEventCallbacks",
                callMethod(jvmti, SET_EVENT_CALLBACKS, callbacks.address(), callbacks.byteSize()));

        check(
                "SetEventNotificationMode",
                callMethod(jvmti, SET_EVENT_NOTIFICATION_MODE, JVMTI_ENABLE, RESOURCE_EXHAUSTED));
    }

    /** A JavaVM and a jvmtiEnv both begin with a pointer to their function table. */
    private static int callMethod(MemorySegment owner, int position, long first, long second)
            throws Throwable {
        MemorySegment table = owner.reinterpret(ADDRESS.byteSize()).get(ADDRESS, 0);
        MemorySegment address =
                table.reinterpret((position + 1) * ADDRESS.byteSize())
                        .getAtIndex(ADDRESS, position);
        return call(address, owner.address(), first, second);
    }

    /**
     * Only the variadic SetEventNotificationMode has a fourth parameter, where null is all threads.
     */
    private static int call(MemorySegment function, long receiver, long first, long second)
            throws Throwable {
        return (int)
                LINKER.downcallHandle(FUNCTION, Linker.Option.firstVariadicArg(4))
                        .invokeExact(function, receiver, first, second, 0L);
    }

    private static void check(String function, int error) {
        if (error != 0) {
            throw new UnsupportedOperationException(function + " returned error " + error);
        }
    }
}
