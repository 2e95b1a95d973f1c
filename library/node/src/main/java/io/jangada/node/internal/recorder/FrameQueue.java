package io.jangada.node.internal.recorder;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;

/** The frames that are not written yet, in one array, so that a step allocates nothing. */
final class FrameQueue {
    /** The array of a longer backlog is not kept. */
    private static final int KEPT_BYTES_MAX = 16 << 10;

    private ByteArrayOutputStream frames = new ByteArrayOutputStream();
    private volatile int bytes;

    @SuppressWarnings("ByteBufferBackingArray") // A frame begins where its array does.
    synchronized void add(ByteBuffer frame) {
        frames.write(frame.array(), 0, frame.limit());
        bytes = frames.size();
    }

    synchronized byte[] takeAll() {
        byte[] all = frames.toByteArray();
        frames.reset();
        if (all.length > KEPT_BYTES_MAX) {
            frames = new ByteArrayOutputStream();
        }
        bytes = 0;
        return all;
    }

    int bytes() {
        return bytes;
    }
}
