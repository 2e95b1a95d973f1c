package io.jangada.sim.world;

/**
 * The response that a simulated client receives from a {@link Cluster}: a value or a failure.
 *
 * @param <T> the type of the value
 */
public sealed interface Answer<T> {
    /** The request succeeded with this value. */
    record Got<T>(T value) implements Answer<T> {}

    /**
     * The request was rejected or its connection broke. {@code how} classifies the failure for the
     * client's retry policy.
     */
    record Failed<T>(Failure how) implements Answer<T> {}

    /** The way in which a request failed. */
    enum Failure {
        /**
         * The request certainly had no effect: there was no connection, or the member was behind.
         */
        NOT_SENT,
        /** The request was sent; the connection was then lost, or the member was unavailable. */
        UNAVAILABLE,
        /** The member rejected the request. It had no effect and never will. */
        REFUSED
    }
}
