package io.jangada.server.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import com.linecorp.armeria.common.HttpMethod;
import com.linecorp.armeria.common.HttpRequest;
import com.linecorp.armeria.server.ServiceRequestContext;

import org.junit.jupiter.api.Test;

final class AnswersUnderWayTest {
    private final AnswersUnderWay underWay = new AnswersUnderWay(100_000);

    private boolean take(int size) {
        return underWay.take(
                ArmeriaCall.of(ServiceRequestContext.of(HttpRequest.of(HttpMethod.POST, "/"))),
                size);
    }

    /** Its client may never take it, and others are to read meanwhile. */
    @Test
    void oneThatIsLargerThanAllLeavesRoomForOthers() {
        assertThat(take(5_000_000)).isTrue();
        assertThat(take(5_000_000)).as("not for its like").isFalse();
        assertThat(take(30_000)).isTrue();
        assertThat(take(30_000)).isFalse();
        assertThat(take(4_000)).as("small ones are not counted").isTrue();
        assertThat(underWay.bytes()).isEqualTo(80_001);
    }
}
