package io.jangada.server.gateway;

import io.jangada.server.admission.RequestMemoryLimit;

/**
 * The size limits for a request to the gateway.
 *
 * @param messageBytes the limit in protobuf encoding
 * @param memory the limit for the large requests of all calls together
 */
record JsonRequestLimits(int messageBytes, RequestMemoryLimit memory) {
    /**
     * Returns the limit for the JSON text. Base64 adds a third, and field names and whitespace add
     * more.
     */
    int textBytes() {
        return 2 * messageBytes;
    }
}
