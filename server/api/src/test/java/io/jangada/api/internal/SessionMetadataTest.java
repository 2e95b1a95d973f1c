package io.jangada.api.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import io.jangada.api.internal.SessionMetadata.Failure;

import org.junit.jupiter.api.Test;

class SessionMetadataTest {
    @Test
    void recognizesEachFailureWithAndWithoutDetail() {
        for (Failure failure : Failure.values()) {
            assertThat(Failure.of(failure.status())).isEqualTo(failure);
            assertThat(Failure.of(failure.status("some detail"))).isEqualTo(failure);
        }
    }

    @Test
    void recognizesNoOtherStatus() {
        String text = Failure.EXPIRED.status().getDescription();
        assertThat(Failure.of(Status.FAILED_PRECONDITION)).isNull();
        assertThat(Failure.of(Status.UNAVAILABLE.withDescription(text))).isNull();
        assertThat(Failure.of(Status.FAILED_PRECONDITION.withDescription("etcdserver: " + text)))
                .isNull();
    }
}
