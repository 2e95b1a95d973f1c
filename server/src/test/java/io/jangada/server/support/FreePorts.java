package io.jangada.server.support;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.IntStream;

/**
 * Allocates free ports for tests, each at most once. They are below the ephemeral range, so that no
 * outgoing connection takes one between the check and its use.
 */
public final class FreePorts {
    private static final int FIRST = 13_000;
    private static final int LAST = 31_000;

    private static final Set<Integer> ALLOCATED = ConcurrentHashMap.newKeySet();

    private FreePorts() {}

    public static int free() {
        return range(1);
    }

    public static List<Integer> free(int count) {
        return IntStream.range(0, count).mapToObj(_ -> range(1)).toList();
    }

    /** Returns the first of {@code count} consecutive free ports. */
    public static int range(int count) {
        while (true) {
            int first = ThreadLocalRandom.current().nextInt(FIRST, LAST);
            boolean free = true;
            for (int port = first; port < first + count; port++) {
                free &= !ALLOCATED.contains(port) && isFree(port);
            }
            if (free) {
                IntStream.range(first, first + count).forEach(ALLOCATED::add);
                return first;
            }
        }
    }

    public static boolean isFree(int port) {
        try (ServerSocket socket = new ServerSocket()) {
            socket.setReuseAddress(true);
            socket.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
            return true;
        } catch (IOException taken) {
            return false;
        }
    }
}
