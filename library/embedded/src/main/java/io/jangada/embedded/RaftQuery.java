package io.jangada.embedded;

import io.jangada.embedded.internal.Arguments;
import io.jangada.embedded.internal.remote.ClientRequest;
import io.jangada.node.RaftCodec;

/**
 * Declares a linearizable query, which members {@linkplain RaftNodeBuilder#query answer} and a
 * {@link RaftClient} or {@link RaftNode#read(RaftQuery, Object)} asks. It is immutable.
 *
 * @param <Q> the type of the argument
 * @param <A> the type of the answer
 */
public final class RaftQuery<Q, A> {
    final String name;
    final RaftCodec<Q> argument;
    final RaftCodec<A> answer;

    private RaftQuery(String name, RaftCodec<Q> argument, RaftCodec<A> answer) {
        this.name = name;
        this.argument = Arguments.requireNonNull("argument", argument);
        this.answer = Arguments.requireNonNull("answer", answer);
    }

    /**
     * Returns a query with these codecs.
     *
     * @param name 1 to 64 letters, digits, dots, hyphens and underscores
     */
    public static <Q, A> RaftQuery<Q, A> of(
            String name, RaftCodec<Q> argument, RaftCodec<A> answer) {
        return new RaftQuery<>(Arguments.requireName("a query's name", name), argument, answer);
    }

    ClientRequest toRequest(String cluster, long group, Q value) {
        return new ClientRequest(
                ClientRequest.Kind.QUERY,
                cluster,
                group,
                name,
                argument.name(),
                answer.name(),
                null,
                argument.encode(value));
    }

    @Override
    public String toString() {
        return "RaftQuery[%s: %s -> %s]".formatted(name, argument.name(), answer.name());
    }
}
