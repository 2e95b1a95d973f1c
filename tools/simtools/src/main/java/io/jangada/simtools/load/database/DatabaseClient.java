package io.jangada.simtools.load.database;

import io.jangada.kv.Operation;
import io.jangada.kv.Refusal;
import io.jangada.kv.Result;
import io.jangada.kv.auth.AuthCommand;
import io.jangada.kv.auth.AuthStore;
import io.jangada.kv.auth.Caller;
import io.jangada.node.Outcome;
import io.jangada.sim.chance.Choice;
import io.jangada.sim.world.Answer;
import io.jangada.sim.world.Cluster;

import java.util.function.Consumer;

/**
 * A client that sends one request at a time, without retries, and moves to another member after a
 * failure. Client 0 is the administrator: it changes auth, and does what no timer does.
 */
final class DatabaseClient {
    /** Shorter than a member's own timeout. An answer that comes later is still checked. */
    private static final long TIMEOUT_NANOS = 2_000_000_000L;

    private final DatabaseLoad load;
    private final Cluster<Result> cluster;
    private final ReferenceLog log;
    private final boolean administrator;
    private final Choice choice;
    private final RequestGenerator requests;
    private final AuthGenerator auth;
    private int member;

    /** Numbers the requests. Only the first answer or timeout of the current one ends it. */
    private long currentRequest;

    private boolean waiting;

    DatabaseClient(DatabaseLoad load, Cluster<Result> cluster, int number) {
        this.load = load;
        this.cluster = cluster;
        this.log = load.log;
        this.administrator = number == 0;
        this.choice = cluster.choice("database client", number);
        this.requests = new RequestGenerator(choice, log, load.size);
        this.auth = new AuthGenerator(choice, requests);
        this.member = number % cluster.members();
    }

    boolean isIdle() {
        return !waiting;
    }

    void scheduleNext() {
        cluster.after(choice.between(0, 2 * load.size.pause()), this::send);
    }

    private void send() {
        if (load.isStopped()) {
            return;
        }
        waiting = true;
        long request = currentRequest;
        cluster.after(TIMEOUT_NANOS, () -> end(request, false));
        Caller caller = requests.caller();
        if (administrator) {
            propose(request, administration(caller));
        } else if (choice.happens(0.65)) {
            propose(request, new ModelProposal.OfStore(caller, requests.write()));
        } else if (choice.happens(0.1)) {
            long lease = requests.lease();
            read(request, replica -> replica.readLease(caller, lease));
        } else {
            Operation operation = requests.read();
            ResultLimit limit = ResultLimit.draw(choice);
            read(request, replica -> replica.read(caller, operation, limit));
        }
    }

    private ModelProposal administration(Caller anyCaller) {
        Caller caller = choice.happens(0.2) ? anyCaller : Caller.MEMBER;
        AuthStore.State state = log.latest().auth().state();
        AuthCommand step = auth.setUp(state);
        if (step != null && choice.happens(0.6)) {
            return new ModelProposal.OfAuth(caller, step);
        }
        int kind = choice.below(100);
        if (kind < 45) {
            return new ModelProposal.OfAuth(caller, auth.change(state));
        }
        ClusterTimers timers = load.timers();
        if (kind < 60 && (timers == null || !timers.compacts())) {
            return new ModelProposal.OfStore(caller, requests.compaction());
        }
        return timers == null
                ? new ModelProposal.OfStore(Caller.ANONYMOUS, requests.leaseUpkeep())
                : new ModelProposal.OfStore(caller, requests.write());
    }

    private void propose(long request, ModelProposal proposal) {
        ReferenceLog.Entry entry = log.register(proposal, ResultLimit.draw(choice));
        cluster.submit(
                member,
                entry.encode(),
                answer -> {
                    boolean applied = false;
                    if (answer instanceof Answer.Got<Outcome<Result>>(var outcome)) {
                        log.answer(entry, outcome);
                        applied = outcome instanceof Outcome.Applied<Result>;
                    }
                    if (applied && !(entry.expected() instanceof Refusal)) {
                        load.countAcknowledged();
                    }
                    end(request, applied);
                });
    }

    /** One read in five is serializable: it is checked against the member's own applied index. */
    private void read(long request, Consumer<CheckedReplica> query) {
        if (choice.happens(0.2)) {
            cluster.readLocal(
                    member,
                    machine -> serve(CheckedReplica.of(machine), query, 0),
                    answer -> end(request, answer instanceof Answer.Got<Long>));
            return;
        }
        long required = log.observedIndex();
        cluster.read(
                member,
                machine -> serve(CheckedReplica.of(machine), query, required),
                answer -> {
                    if (answer instanceof Answer.Got<Long>(var index)) {
                        log.observe(index);
                    }
                    end(request, answer instanceof Answer.Got<Long>);
                });
    }

    /** Runs on the member, and returns the index that the read saw. */
    private long serve(CheckedReplica replica, Consumer<CheckedReplica> query, long requiredIndex) {
        if (replica.appliedIndex() < requiredIndex) {
            load.reporter.violation(
                    "I16",
                    "a read is served at index %d after a client has seen index %d"
                            .formatted(replica.appliedIndex(), requiredIndex));
        }
        try {
            query.accept(replica);
        } catch (RuntimeException thrown) {
            load.reporter.violation("I23", "a read throws " + thrown);
        }
        return replica.appliedIndex();
    }

    private void end(long request, boolean served) {
        if (request != currentRequest) {
            return;
        }
        currentRequest++;
        waiting = false;
        if (!served || choice.happens(0.1)) {
            member = choice.below(cluster.members());
        }
        scheduleNext();
    }
}
