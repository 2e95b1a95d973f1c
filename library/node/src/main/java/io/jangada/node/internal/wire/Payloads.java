package io.jangada.node.internal.wire;

import io.jangada.node.storage.Payload;

import java.util.List;

/** Operations on the payloads of consecutive entries. */
public final class Payloads {
    private Payloads() {}

    /** Returns the sum of the payloads' sizes. */
    public static long totalBytes(List<Payload> payloads) {
        long bytes = 0;
        for (int i = 0; i < payloads.size(); i++) {
            bytes += payloads.get(i).size();
        }
        return bytes;
    }
}
