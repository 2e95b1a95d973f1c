package io.jangada.sim.internal.cluster;

import io.jangada.client.retry.Failure;
import io.jangada.node.Member;
import io.jangada.node.Outcome;
import io.jangada.node.ReadMode;
import io.jangada.node.ReadOutcome;
import io.jangada.node.Reason;
import io.jangada.node.StateMachine;
import io.jangada.raft.Bytes;
import io.jangada.sim.chance.Choice;
import io.jangada.sim.world.Answer;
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
        return world.eventQueue().now();
    }

    @Override
    public void after(long nanos, Runnable work) {
        world.eventQueue().after(nanos, work);
    }

    @Override
    public Choice choice(String stream, long number) {
        return world.choice(stream, number);
    }

    @Override
    public void propose(int number, Bytes command, Consumer<Answer<Outcome.Applied<R>>> done) {
        ClientCall<Outcome.Applied<R>> call = new ClientCall<>(world.hosts().get(number), done);
        call.send(member ->
                whenComplete(
                        member.propose(command),
                        outcome -> {
                            switch (outcome) {
                                case Outcome.Applied<R> applied ->
                                        call.answer(new Answer.Got<>(applied));
                                case Outcome.Refused<R>(var why) -> call.refuse(why);
                            }
                        }));
    }

    @Override
    public <T> void read(int number, Function<StateMachine<R>, T> look, Consumer<Answer<T>> done) {
        SimHost<R> host = world.hosts().get(number);
        ClientCall<T> call = new ClientCall<>(host, done);
        call.send(member ->
                whenComplete(
                        member.read(mode()),
                        outcome -> {
                            switch (outcome) {
                                case ReadOutcome.Ready ignored ->
                                        call.answer(new Answer.Got<>(look.apply(host.machine())));
                                case ReadOutcome.Refused(var why) -> call.refuse(why);
                            }
                        }));
    }

    @Override
    public void submit(int number, Bytes command, Consumer<Answer<Outcome<R>>> done) {
        ClientCall<Outcome<R>> call = new ClientCall<>(world.hosts().get(number), done);
        call.send(member ->
                whenComplete(
                        member.propose(command),
                        outcome -> call.answer(new Answer.Got<>(outcome))));
    }

    @Override
    public <T> void call(
            int number,
            Function<Member<R>, CompletableFuture<T>> request,
            Consumer<Answer<T>> done) {
        ClientCall<T> call = new ClientCall<>(world.hosts().get(number), done);
        call.send(member ->
                whenComplete(
                        request.apply(member), outcome -> call.answer(new Answer.Got<>(outcome))));
    }

    @Override
    public <T> void readLocal(
            int number, Function<StateMachine<R>, T> look, Consumer<Answer<T>> done) {
        SimHost<R> host = world.hosts().get(number);
        ClientCall<T> call = new ClientCall<>(host, done);
        call.send(ignored -> call.answer(new Answer.Got<>(look.apply(host.machine()))));
    }

    @Override
    public void count(String what) {
        world.coverage().count(what);
    }

    @Override
    public void report(String invariant, String sentence) {
        world.oracle().report(invariant, sentence);
    }

    private ReadMode mode() {
        reads++;
        return world.clientsUseLeases() && reads % 2 == 0 ? ReadMode.LEASE : ReadMode.READ_INDEX;
    }

    private <T> void whenComplete(CompletableFuture<T> answer, Consumer<T> take) {
        var unused =
                answer.thenAccept(take)
                        .exceptionally(thrown -> {
                            world.oracle().report("I23", "a response callback threw " + thrown);
                            return null;
                        });
    }

    /** One client request to one member, with the network delay in both directions. */
    private final class ClientCall<T> {
        private final SimHost<R> host;
        private final Consumer<Answer<T>> done;
        private final Runnable onCrash = this::failOnCrash;
        private boolean ended;

        ClientCall(SimHost<R> host, Consumer<Answer<T>> done) {
            this.host = host;
            this.done = done;
        }

        void send(Consumer<Member<R>> work) {
            world.eventQueue()
                    .after(
                            callRandom.spread(CALL_LATENCY_MIN_NANOS, CALL_LATENCY_MAX_NANOS),
                            () -> {
                                Member<R> member = host.member();
                                if (member == null || !world.oracle().isMember(host.id)) {
                                    respond(new Answer.Failed<>(Failure.NOT_SENT));
                                } else {
                                    host.calls.add(onCrash);
                                    work.accept(member);
                                }
                            });
        }

        void answer(Answer<T> answer) {
            if (host.calls.remove(onCrash)) {
                respond(answer);
            }
        }

        /**
         * Maps a rejection to the failure that the server would give a client: permanent, or
         * retryable on another member.
         */
        void refuse(Reason why) {
            answer(
                    new Answer.Failed<>(
                            switch (why) {
                                case TOO_LARGE -> Failure.REFUSED;
                                case BEHIND -> Failure.NOT_SENT;
                                case BUSY, NO_SPACE, NO_LEADER, TIMED_OUT, STOPPED ->
                                        Failure.UNAVAILABLE;
                            }));
        }

        private void failOnCrash() {
            respond(new Answer.Failed<>(Failure.UNAVAILABLE));
        }

        private void respond(Answer<T> answer) {
            if (!ended) {
                ended = true;
                world.eventQueue()
                        .after(
                                callRandom.spread(CALL_LATENCY_MIN_NANOS, CALL_LATENCY_MAX_NANOS),
                                () -> done.accept(answer));
            }
        }
    }
}
