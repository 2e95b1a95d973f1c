package io.jangada.sim.testkit;

import io.jangada.node.StateMachine;
import io.jangada.raft.Bytes;
import io.jangada.sim.chance.Choice;
import io.jangada.sim.world.Answer;
import io.jangada.sim.world.Cluster;
import io.jangada.sim.world.Workload;

import org.jspecify.annotations.Nullable;

import java.util.List;

/** The workload of a {@link Simulation}: clients that send generated commands to random members. */
final class Clients implements Workload<Object> {
    private static final int COUNT = 3;
    private static final long PAUSE_MAX_NANOS = 80_000_000;

    /** A client gives up on a member after this time, so that a partition does not stop it. */
    private static final long TIMEOUT_NANOS = 250_000_000;

    private final Subject subject;
    private final History history;
    private final CommandSource commands;
    private final Activity activity;
    private long acknowledged;
    private int running;
    private boolean stopped;

    Clients(Subject subject, History history, CommandSource commands, Activity activity) {
        this.subject = subject;
        this.history = history;
        this.commands = commands;
        this.activity = activity;
    }

    @Override
    public StateMachine<Object> machine() {
        return new MemberMachine(subject.newInstance(), history, activity);
    }

    @Override
    public boolean comparesResults() {
        return false;
    }

    @Override
    public long digest(Object result) {
        throw new UnsupportedOperationException("MemberMachine compares the results");
    }

    @Override
    public void start(Cluster<Object> cluster) {
        for (int number = 0; number < COUNT; number++) {
            running++;
            new Client(cluster, cluster.choice("client", number)).sendNext();
        }
    }

    @Override
    public void stop() {
        stopped = true;
    }

    @Override
    public boolean isIdle() {
        return running == 0;
    }

    @Override
    public long acknowledged() {
        return acknowledged;
    }

    @Override
    public @Nullable String check() {
        int applied = history.commands.size();
        return applied < acknowledged || applied > commands.count()
                ? "%s commands were sent and %s acknowledged, but %s were applied"
                        .formatted(commands.count(), acknowledged, applied)
                : null;
    }

    /** Has one command at a time in flight. */
    private final class Client {
        private final Cluster<Object> cluster;
        private final Choice random;

        /** Counts the requests that have ended, so that a late response or timeout is ignored. */
        private long ended;

        Client(Cluster<Object> cluster, Choice random) {
            this.cluster = cluster;
            this.random = random;
        }

        void sendNext() {
            if (stopped) {
                running--;
                return;
            }
            Bytes command = history.watch(List.of(), commands::next);
            long request = ended;
            cluster.after(TIMEOUT_NANOS, () -> end(request));
            cluster.propose(
                    random.below(cluster.members()),
                    command,
                    answer -> {
                        if (answer instanceof Answer.Got) {
                            acknowledged++;
                        }
                        end(request);
                    });
        }

        private void end(long request) {
            if (request == ended) {
                ended++;
                cluster.after(random.between(0, PAUSE_MAX_NANOS), this::sendNext);
            }
        }
    }
}
