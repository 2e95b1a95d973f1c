package io.jangada.server.systemd;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;
import static java.lang.foreign.ValueLayout.JAVA_SHORT;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;

/**
 * Sends datagrams to the Unix socket that {@code NOTIFY_SOCKET} names. The JDK's Unix sockets are
 * streams only, so this class calls the C library, with the constants of 64-bit Linux.
 */
@SuppressWarnings("restricted")
final class NotifySocket {
    private static final short AF_UNIX = 1;
    private static final int SOCK_DGRAM = 2;
    private static final int SOL_SOCKET = 1;
    private static final int SO_SNDTIMEO = 21;
    private static final int PATH_BYTES_MAX = 107;

    /** A send blocks while the receiver's queue is full. */
    private static final long SEND_TIMEOUT_SECONDS = 5;

    private static final Linker LINKER = Linker.nativeLinker();
    private static final Linker.Option ERRNO = Linker.Option.captureCallState("errno");
    private static final MemoryLayout CALL_STATE = Linker.Option.captureStateLayout();
    private static final MethodHandle SOCKET =
            link("socket", FunctionDescriptor.of(JAVA_INT, JAVA_INT, JAVA_INT, JAVA_INT), ERRNO);
    private static final MethodHandle SETSOCKOPT =
            link(
                    "setsockopt",
                    FunctionDescriptor.of(
                            JAVA_INT, JAVA_INT, JAVA_INT, JAVA_INT, ADDRESS, JAVA_INT),
                    ERRNO);
    private static final MethodHandle SENDTO =
            link(
                    "sendto",
                    FunctionDescriptor.of(
                            JAVA_LONG, JAVA_INT, ADDRESS, JAVA_LONG, JAVA_INT, ADDRESS, JAVA_INT),
                    ERRNO);
    private static final MethodHandle CLOSE = link("close", FunctionDescriptor.ofVoid(JAVA_INT));
    private static final MethodHandle STRERROR =
            link("strerror", FunctionDescriptor.of(ADDRESS, JAVA_INT));

    private NotifySocket() {}

    /** Sends one datagram to {@code name}: an absolute path, or "@" and an abstract name. */
    static void send(String name, String message) throws IOException {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment address = address(arena, name);
            MemorySegment text = arena.allocateFrom(JAVA_BYTE, message.getBytes(UTF_8));
            MemorySegment timeout = arena.allocateFrom(JAVA_LONG, SEND_TIMEOUT_SECONDS, 0);
            MemorySegment state = arena.allocate(CALL_STATE);
            int socket = (int) SOCKET.invokeExact(state, (int) AF_UNIX, SOCK_DGRAM, 0);
            check(socket, state);
            try {
                int timeoutSize = (int) timeout.byteSize();
                int addressSize = (int) address.byteSize();
                check(
                        (int)
                                SETSOCKOPT.invokeExact(
                                        state,
                                        socket,
                                        SOL_SOCKET,
                                        SO_SNDTIMEO,
                                        timeout,
                                        timeoutSize),
                        state);
                check(
                        (long)
                                SENDTO.invokeExact(
                                        state,
                                        socket,
                                        text,
                                        text.byteSize(),
                                        0,
                                        address,
                                        addressSize),
                        state);
            } finally {
                CLOSE.invokeExact(socket);
            }
        } catch (IOException | Error failed) {
            throw failed;
        } catch (Throwable unexpected) { // method handles declare Throwable
            throw new IOException(unexpected);
        }
    }

    /** Returns a sockaddr_un without padding, because padding would be part of an abstract name. */
    private static MemorySegment address(Arena arena, String name) throws IOException {
        byte[] path = name.getBytes(UTF_8);
        if (!name.startsWith("/") && !name.startsWith("@")) {
            throw new IOException("the name must start with / or @");
        }
        if (path.length > PATH_BYTES_MAX) {
            throw new IOException("the name is longer than " + PATH_BYTES_MAX + " bytes");
        }
        if (path[0] == '@') {
            path[0] = 0;
        }
        MemorySegment address = arena.allocate(Short.BYTES + (long) path.length, Short.BYTES);
        address.set(JAVA_SHORT, 0, AF_UNIX);
        MemorySegment.copy(path, 0, address, JAVA_BYTE, Short.BYTES, path.length);
        return address;
    }

    private static void check(long result, MemorySegment state) throws Throwable {
        if (result < 0) {
            long offset = CALL_STATE.byteOffset(MemoryLayout.PathElement.groupElement("errno"));
            MemorySegment text = (MemorySegment) STRERROR.invokeExact(state.get(JAVA_INT, offset));
            throw new IOException(text.reinterpret(Integer.MAX_VALUE).getString(0));
        }
    }

    private static MethodHandle link(
            String function, FunctionDescriptor type, Linker.Option... options) {
        return LINKER.downcallHandle(LINKER.defaultLookup().findOrThrow(function), type, options);
    }
}
