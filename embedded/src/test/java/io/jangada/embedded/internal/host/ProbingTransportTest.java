package io.jangada.embedded.internal.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.node.Transport;

import org.junit.jupiter.api.Test;

class ProbingTransportTest {
    /** A default method that is left out would silently hide the real transport's. */
    @Test
    void forwardsEveryMethodOfTheTransport() {
        assertThat(ProbingTransport.class.getMethods())
                .noneMatch(method -> method.getDeclaringClass() == Transport.class);
    }
}
