package io.jangada.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import io.jangada.client.internal.retry.Decision.Outcome;
import io.jangada.client.internal.retry.Failure;

import org.junit.jupiter.api.Test;

import java.nio.channels.ClosedChannelException;
import java.util.List;

/** Tests how a gRPC status is classified, above all whether the call may have taken effect. */
final class FailureClassifierTest {
    private static Failure classify(Status status, String text, boolean sent) {
        return FailureClassifier.classify(status.withDescription(text), sent, 3);
    }

    @Test
    void serverErrorTextIsDefiniteRejection() {
        Status status = Status.RESOURCE_EXHAUSTED;
        assertThat(classify(status, "etcdserver: too many requests", true))
                .isEqualTo(Failure.REFUSED);
        assertThat(classify(status, "grpc: received message larger than max (9 vs. 8)", true))
                .isEqualTo(Failure.REFUSED);
        assertThat(classify(Status.INVALID_ARGUMENT, "etcdserver: key is not provided", true))
                .isEqualTo(Failure.REFUSED);
    }

    /** This lets writes fail over to another member too. */
    @Test
    void laggingMemberRejectionCountsAsNotSent() {
        String text = "etcdserver: this member is behind, nothing was done";
        assertThat(classify(Status.UNAVAILABLE, text, true)).isEqualTo(Failure.NOT_SENT);
        assertThat(classify(Status.UNAVAILABLE, text + ": no leader is known", true))
                .isEqualTo(Failure.NOT_SENT);
        assertThat(classify(Status.UNAVAILABLE, "etcdserver: server stopped", true))
                .isEqualTo(Failure.UNAVAILABLE);
    }

    /** New and old servers use different status codes for this. */
    @Test
    void learnerRejectionFailsOverOnlyIfOtherEndpointsExist() {
        String text = "etcdserver: rpc not supported for learner";
        for (Status status : List.of(Status.FAILED_PRECONDITION, Status.UNAVAILABLE)) {
            assertThat(classify(status, text, true)).isEqualTo(Failure.NOT_SENT);
            assertThat(FailureClassifier.classify(status.withDescription(text), true, 1))
                    .isEqualTo(Failure.REFUSED);
        }
    }

    @Test
    void unhealthyClusterIsARejection() {
        assertThat(classify(Status.UNAVAILABLE, "etcdserver: unhealthy cluster", true))
                .isEqualTo(Failure.REFUSED);
    }

    /** Calls in flight when the connection closed may have been applied. */
    @Test
    void enhanceYourCalmIsNotARejection() {
        String text =
                "Bandwidth exhausted or memory limit exceeded"
                        + " HTTP/2 error code: ENHANCE_YOUR_CALM";
        assertThat(classify(Status.RESOURCE_EXHAUSTED, text, true)).isEqualTo(Failure.UNAVAILABLE);
        assertThat(classify(Status.RESOURCE_EXHAUSTED, text, false)).isEqualTo(Failure.NOT_SENT);
    }

    @Test
    void oversizedResponseIsNotARejection() {
        String text = "gRPC message exceeds maximum size 4194304: 5000000";
        assertThat(classify(Status.RESOURCE_EXHAUSTED, text, true)).isEqualTo(Failure.BROKEN);
    }

    /** This happens when a member is killed while a call is being handed to its connection. */
    @Test
    void closedChannelCountsAsUnavailable() {
        Status closed =
                Status.UNKNOWN
                        .withDescription("channel closed")
                        .withCause(new ClosedChannelException());
        assertThat(FailureClassifier.classify(closed, true, 3)).isEqualTo(Failure.UNAVAILABLE);
        assertThat(FailureClassifier.classify(closed, false, 3)).isEqualTo(Failure.NOT_SENT);
        assertThat(
                        FailureClassifier.toException(
                                        Outcome.UNKNOWN, Failure.UNAVAILABLE, closed, "a:1")
                                .code())
                .isEqualTo("UNAVAILABLE");
        assertThat(classify(Status.UNKNOWN, "an internal server error", true))
                .isEqualTo(Failure.BROKEN);
    }
}
