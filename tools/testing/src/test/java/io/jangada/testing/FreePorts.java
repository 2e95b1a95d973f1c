package io.jangada.testing;

import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.SocketException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.IntStream;

/**
 * Allocates free ports for tests, each at most once. They are below the ephemeral range, so that no
 * outgoing connection takes one between the check and its use.
 */
public final class FreePorts {
    private static final int FIRST = 13_000;
    private static final int LAST = 31_000;

    private static final int BLOCK = 100;

    /** Test JVMs run side by side. Each owns the blocks whose first UDP port it holds. */
    private static final List<DatagramSocket> CLAIMS = new ArrayList<>();

    private static int next;
    private static int end;

    private FreePorts() {}

    public static int free() {
        return range(1);
    }

    public static List<Integer> free(int count) {
        return IntStream.range(0, count).mapToObj(_ -> range(1)).toList();
    }

    /** Returns the first of {@code count} consecutive free ports; at most 100. */
    public static synchronized int range(int count) {
        while (true) {
            if (next + count > end) {
                claimBlock();
            }
            int first = next;
            next += count;
            if (IntStream.range(first, next).allMatch(FreePorts::isFree)) {
                return first;
            }
        }
    }

    private static void claimBlock() {
        int blocks = (LAST - FIRST) / BLOCK;
        int offset = ThreadLocalRandom.current().nextInt(blocks);
        SocketException taken = null;
        for (int i = 0; i < blocks; i++) {
            next = FIRST + (offset + i) % blocks * BLOCK;
            end = next + BLOCK;
            try {
                CLAIMS.add(new DatagramSocket(next, InetAddress.getLoopbackAddress()));
                return;
            } catch (SocketException failure) {
                taken = failure;
            }
        }
        throw new IllegalStateException(
                "all blocks of ports are taken, %d by this JVM".formatted(CLAIMS.size()), taken);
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
