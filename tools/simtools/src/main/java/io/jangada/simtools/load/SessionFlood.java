package io.jangada.simtools.load;

import io.jangada.kv.Result;
import io.jangada.node.OpenSessionOutcome;
import io.jangada.node.SessionOutcome;
import io.jangada.node.session.SessionLimits;
import io.jangada.raft.Bytes;
import io.jangada.sim.chance.Choice;
import io.jangada.sim.world.Answer;
import io.jangada.simtools.load.SessionCalls.Request;

import java.util.ArrayDeque;
import java.util.function.Supplier;

/**
 * Fills the session table beyond a limit. It opens many sessions that do not expire, sends one
 * request in each, and then retries them all, when the oldest sessions or responses are gone.
 */
final class SessionFlood {
    private static final int CALLS_IN_FLIGHT = 64;
    private static final long RETRY_DELAY_NANOS = 100_000_000;

    private final SessionLoad.Context context;
    private final Choice choice;
    private final Supplier<Bytes> commands;
    private final ArrayDeque<Request> answered = new ArrayDeque<>();
    private int sessionsLeft;

    SessionFlood(SessionLoad.Context context, int sessions, Supplier<Bytes> commands) {
        this.context = context;
        this.choice = context.cluster().choice("session flood", 0);
        this.sessionsLeft = sessions;
        this.commands = commands;
    }

    void start() {
        for (int i = 0; i < CALLS_IN_FLIGHT; i++) {
            next();
        }
    }

    private void next() {
        if (sessionsLeft > 0) {
            sessionsLeft--;
            open();
        } else if (!answered.isEmpty()) {
            send(answered.remove(), this::next);
        }
    }

    private void open() {
        context.calls().open(randomMember(), SessionLimits.IDLE_TIMEOUT_MAX, this::onOpened);
    }

    private void onOpened(Answer<OpenSessionOutcome> answer) {
        if (answer instanceof Answer.Got(OpenSessionOutcome.Opened(var id))) {
            Request request = new Request(id, 1, context.ledger().begin(commands.get()));
            send(
                    request,
                    () -> {
                        answered.add(request);
                        next();
                    });
        } else {
            retry(this::open);
        }
    }

    private void send(Request request, Runnable then) {
        context.calls()
                .send(
                        randomMember(),
                        request,
                        1,
                        answer -> {
                            if (answer instanceof Answer.Got(SessionOutcome<Result> outcome)
                                    && !(outcome instanceof SessionOutcome.Failed)) {
                                then.run();
                            } else {
                                retry(() -> send(request, then));
                            }
                        });
    }

    private void retry(Runnable call) {
        if (!context.load().isStopped()) {
            context.cluster().after(RETRY_DELAY_NANOS, call);
        }
    }

    private int randomMember() {
        return choice.below(context.cluster().members());
    }
}
