package io.jangada.examples;

import io.jangada.embedded.ClientPort;
import io.jangada.embedded.Positioned;
import io.jangada.embedded.RaftClient;
import io.jangada.embedded.RaftEmitter;
import io.jangada.embedded.RaftNode;
import io.jangada.embedded.RaftQuery;
import io.jangada.embedded.RaftTopic;
import io.jangada.node.Image;
import io.jangada.node.Loader;
import io.jangada.node.RaftCodec;
import io.jangada.node.TimedStateMachine;
import io.jangada.node.Timers;
import io.jangada.node.TypedStateMachine;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Flow;
import java.util.function.LongConsumer;

/** A queue of numbered jobs. A job that its worker has not finished in 2 s is offered again. */
final class JobQueue implements TimedStateMachine<Boolean>, TypedStateMachine<String, Boolean> {
    static final RaftCodec<String> TEXT = RaftCodec.ofString();
    static final RaftCodec<Boolean> OK = RaftCodec.ofText("ok", String::valueOf, Boolean::valueOf);
    static final RaftTopic<Long> OFFERS = RaftTopic.of("offers", RaftCodec.ofLong());
    static final RaftQuery<String, String> WAITING = RaftQuery.of("waiting", TEXT, TEXT);

    private final TreeSet<Long> waiting = new TreeSet<>();
    private final Timers claims = Timers.create(); // A claimed job is a pending timer.
    private final RaftEmitter<Long> offers = OFFERS.newEmitter();

    @Override
    public Boolean apply(long index, String command) {
        if (!command.matches("(add|claim|finish) [0-9]{1,18}")) {
            return false; // An exception would stop every member.
        }
        long job = Long.parseLong(command.substring(command.indexOf(' ') + 1));
        if (command.startsWith("add")) {
            onTimer(index, job);
        } else if (command.startsWith("finish")) {
            return claims.cancel(job) || waiting.remove(job);
        } else if (claims.size() < Timers.SIZE_MAX && waiting.remove(job)) {
            claims.schedule(job, claims.now().plusSeconds(2));
        } else {
            return false;
        }
        return true;
    }

    @Override
    public void onTimer(long index, long job) {
        waiting.add(job);
        offers.emit(index, job);
    }

    String listWaiting() {
        return String.join("\n", waiting.stream().map(String::valueOf).toList());
    }

    @Override
    public Image snapshot() {
        return Image.of(TEXT.encode(listWaiting())); // The member adds the timers.
    }

    @Override
    public Loader restorer() {
        return Loader.whole(snapshot -> {
            waiting.clear();
            snapshot.text().lines().map(Long::valueOf).forEach(waiting::add);
        });
    }

    @Override
    public Timers timers() {
        return claims;
    }

    @Override
    public RaftCodec<String> commandCodec() {
        return TEXT;
    }

    @Override
    public RaftCodec<Boolean> resultCodec() {
        return OK;
    }

    /** Starts the member {@code id}, from 1, which serves clients at {@code port}. */
    static RaftNode<Boolean> start(Path directory, int id, List<String> peers, String port)
            throws IOException {
        JobQueue queue = new JobQueue();
        var builder = RaftNode.builder(queue).cluster("jobs").self(id).directory(directory);
        peers.forEach(peer -> builder.member(peers.indexOf(peer) + 1, peer));
        builder.query(WAITING, _ -> queue.listWaiting()).publish(queue.offers, 1 << 20);
        return builder.serveClients(ClientPort.at(port)).start();
    }

    /** Runs the waiting jobs and all later ones. If the future fails, call this again. */
    static CompletableFuture<Void> work(RaftClient<String, Boolean> client, LongConsumer handler) {
        Worker worker = new Worker(client, handler, new CompletableFuture<>());
        Positioned<String> waiting = client.queryWithPosition(WAITING, "").join();
        waiting.value().lines().map(Long::valueOf).forEach(worker::take);
        client.subscribe(OFFERS, waiting.position()).subscribe(worker);
        return worker.ended;
    }

    private record Worker(
            RaftClient<String, Boolean> client, LongConsumer handler, CompletableFuture<Void> ended)
            implements Flow.Subscriber<Positioned<Long>> {
        void take(long job) {
            try {
                if (!ended.isDone() && client.propose("claim " + job).join().orElseThrow()) {
                    handler.accept(job);
                    client.propose("finish " + job).join().orElseThrow();
                }
            } catch (RuntimeException failure) {
                onError(failure);
            }
        }

        @Override
        public void onSubscribe(Flow.Subscription subscription) {
            var _ = ended.whenComplete((none, failure) -> subscription.cancel());
            subscription.request(
                    Long.MAX_VALUE); // While onNext blocks, offers stay on the members.
        }

        @Override
        public void onNext(Positioned<Long> offer) {
            take(offer.value());
        }

        @Override
        public void onError(Throwable failure) {
            ended.completeExceptionally(failure);
        }

        @Override
        public void onComplete() {}
    }
}
