package io.jangada.sim.internal.cluster;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.jangada.node.Outcome;
import io.jangada.node.ReadMode;
import io.jangada.node.ReadOutcome;
import io.jangada.node.Reason;
import io.jangada.node.StateMachine;
import io.jangada.node.internal.member.Member;
import io.jangada.raft.Bytes;
import io.jangada.sim.chance.Choice;
import io.jangada.sim.world.Answer;
import io.jangada.sim.world.Answer.Failure;
import io.jangada.sim.world.Cluster;

import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;

/** The cluster as the workload's clients see it. */
final class ClientView<R> implements Cluster<R> {
    private static final long CALL_LATENCY_MIN_NANOS = 100_000;
    private static final long CALL_LATENCY_MAX_NANOS = 2_000_000;

    private final SimWorld<R> world;
    private final Choice callRandom;
    private long reads;

    ClientView(SimWorld<R> world) {
        this.world = world;
        this.callRandom = world.choice("calls");
    }

    @Override
    public int members() {
        return world.hosts().size();
    }

    @Override
    public long now() {
        return world.now();
    }

    @Override
    public void after(long nanos, Runnable work) {
        world.after(nanos, work);
    }

    @Override
    public Choice choice(String stream, long number) {
        return world.choice(stream, number);
    }

    @Override
    public void propose(int number, Bytes command, Consumer<Answer<Outcome.Applied<R>>> done) {
        send(number, member -> member.propose(command), this::toAnswer, done);
    }

    @Override
    public <T> void read(int number, Function<StateMachine<R>, T> look, Consumer<Answer<T>> done) {
        Function<ReadOutcome, Answer<T>> toAnswer =
                outcome ->
                        outcome instanceof ReadOutcome.Refused refused
                                ? refusal(refused.why())
                                : lookAt(number, look);
        send(number, member -> member.read(mode()), toAnswer, done);
    }

    @Override
    public void submit(int number, Bytes command, Consumer<Answer<Outcome<R>>> done) {
        call(number, member -> member.propose(command), done);
    }

    @Override
    public <T> void call(
            int number,
            Function<Requests<R>, CompletableFuture<T>> request,
            Consumer<Answer<T>> done) {
        send(number, member -> request.apply(new MemberRequests<>(member)), Answer.Got::new, done);
    }

    @Override
    public <T> void readLocal(
            int number, Function<StateMachine<R>, T> look, Consumer<Answer<T>> done) {
        send(number, member -> completedFuture(lookAt(number, look)), answer -> answer, done);
    }

    @Override
    public void count(String what) {
        world.count(what);
    }

    @Override
    public void stepWallClock(int number, long millis) {
        world.hosts().get(number).clock.stepWall(millis);
    }

    @Override
    public void report(String invariant, String sentence) {
        world.report(invariant, sentence);
    }

    private ReadMode mode() {
        reads++;
        return world.clientsUseLeases() && reads % 2 == 0 ? ReadMode.LEASE : ReadMode.READ_INDEX;
    }

    private <T> Answer<T> lookAt(int number, Function<StateMachine<R>, T> look) {
        return new Answer.Got<>(look.apply(world.hosts().get(number).monitor().machine()));
    }

    private Answer<Outcome.Applied<R>> toAnswer(Outcome<R> outcome) {
        return switch (outcome) {
            case Outcome.Applied<R> applied -> new Answer.Got<>(applied);
            case Outcome.Refused<R>(var why) -> refusal(why);
        };
    }

    /**
     * Maps a rejection to the failure that the server would give a client: permanent, or retryable
     * on another member.
     */
    private static <T> Answer<T> refusal(Reason why) {
        return new Answer.Failed<>(
                switch (why) {
                    case TOO_LARGE -> Failure.REFUSED;
                    case BEHIND -> Failure.NOT_SENT;
                    case BUSY, NO_SPACE, NO_LEADER, TIMED_OUT, STOPPED -> Failure.UNAVAILABLE;
                });
    }

    /** Makes one request of one member, with the network delay in both directions. */
    private <O, T> void send(
            int number,
            Function<Member<R>, CompletableFuture<O>> request,
            Function<O, Answer<T>> toAnswer,
            Consumer<Answer<T>> done) {
        SimHost<R> host = world.hosts().get(number);
        Consumer<Answer<T>> respond = answer -> afterLatency(() -> done.accept(answer));
        Runnable onCrash = () -> respond.accept(new Answer.Failed<>(Failure.UNAVAILABLE));
        afterLatency(() -> {
            Member<R> member = host.member();
            if (member == null || !world.oracle().isMember(host.id)) {
                respond.accept(new Answer.Failed<>(Failure.NOT_SENT));
                return;
            }
            host.calls.add(onCrash);
            var _ =
                    request.apply(member)
                            .thenApply(toAnswer)
                            .whenComplete((answer, thrown) -> {
                                if (thrown != null) {
                                    world.report("I23", "a response callback threw " + thrown);
                                } else if (host.calls.remove(onCrash)) {
                                    respond.accept(answer);
                                }
                            });
        });
    }

    private void afterLatency(Runnable work) {
        world.after(callRandom.spread(CALL_LATENCY_MIN_NANOS, CALL_LATENCY_MAX_NANOS), work);
    }
}
