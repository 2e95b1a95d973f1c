package io.jangada.sim.world;

import io.jangada.node.CloseSessionOutcome;
import io.jangada.node.Node;
import io.jangada.node.OpenSessionOutcome;
import io.jangada.node.Outcome;
import io.jangada.node.SessionOutcome;
import io.jangada.node.StateMachine;
import io.jangada.node.VersionSupport;
import io.jangada.node.session.RequestId;
import io.jangada.node.session.SessionId;
import io.jangada.raft.Bytes;
import io.jangada.raft.Status;
import io.jangada.sim.chance.Choice;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * A simulated cluster as a {@link Workload}'s clients see it. Requests and responses cross a
 * simulated network. Each request gets at most one response and may get none, so a client needs its
 * own timeout. Call the methods only from the thread that runs the {@link World}; callbacks run on
 * that thread too.
 *
 * @param <R> the result type of the state machine
 */
public interface Cluster<R> {
    /** Returns the number of machines, including any that are not members at present. */
    int members();

    /** Returns the virtual time, in nanoseconds since the start of the run. */
    long now();

    /** Runs {@code work} after {@code nanos} nanoseconds of virtual time. */
    void after(long nanos, Runnable work);

    /**
     * Returns a new random stream, derived from the run's seed, this name and this number. Give
     * each client its own.
     */
    Choice choice(String stream, long number);

    /** Proposes a command at a member, numbered from 0, and passes the response to {@code done}. */
    void propose(int member, Bytes command, Consumer<Answer<Outcome.Applied<R>>> done);

    /**
     * Performs a linearizable read at a member, numbered from 0: applies {@code look} to its state
     * machine, and passes the result to {@code done}.
     */
    <T> void read(int member, Function<StateMachine<R>, T> look, Consumer<Answer<T>> done);

    /**
     * Like {@link #propose}, but a refusal arrives as the member's own {@link Outcome.Refused} with
     * its reason.
     */
    void submit(int member, Bytes command, Consumer<Answer<Outcome<R>>> done);

    /**
     * Makes any request of a member, numbered from 0, such as one in a client session, and passes
     * its outcome to {@code done}.
     */
    <T> void call(
            int member,
            Function<Requests<R>, CompletableFuture<T>> request,
            Consumer<Answer<T>> done);

    /** Like {@link #read}, but without a read index: the member's state may be stale. */
    <T> void readLocal(int member, Function<StateMachine<R>, T> look, Consumer<Answer<T>> done);

    /**
     * Steps the wall clock of a machine, numbered from 0, in either direction. Only a {@link
     * io.jangada.node.TimedStateMachine} depends on it.
     */
    void stepWallClock(int member, long millis);

    /** Counts one occurrence of {@code what} in the run's {@link Coverage}. */
    void count(String what);

    /**
     * Fails the run: {@code invariant}, as numbered in docs/contributing/rules.md, does not hold.
     */
    void report(String invariant, String sentence);

    /** What {@link #call} can ask of a member. The methods are those of {@link Node}. */
    interface Requests<R> {
        CompletableFuture<Outcome<R>> propose(Bytes command);

        CompletableFuture<OpenSessionOutcome> openSession(Duration idleTimeout);

        CompletableFuture<SessionOutcome<R>> propose(RequestId id, Bytes command);

        CompletableFuture<SessionOutcome<R>> propose(RequestId id, Bytes command, Bytes identity);

        /** Makes one attempt of a request that runs only after the earlier ones of its session. */
        CompletableFuture<SessionOutcome<R>> proposeInOrder(RequestId id, Bytes command);

        CompletableFuture<CloseSessionOutcome> closeSession(SessionId id);

        Status status();

        /** Returns the release and the cluster versions of this member. */
        VersionSupport versionSupport();
    }
}
