package io.jangada.cli.command;

import io.jangada.api.internal.ProgressLine;
import io.jangada.cli.args.CommandFlags;
import io.jangada.cli.args.GlobalFlags;
import io.jangada.cli.output.ActivityFormatter;
import io.jangada.cli.output.EtcdctlErrors;
import io.jangada.cli.text.ByteText;
import io.jangada.cli.text.CommandConsole;
import io.jangada.cli.text.CommandException;
import io.jangada.client.Activity;
import io.jangada.client.CallException;
import io.jangada.client.Client;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/** Runs {@code top}: asks each endpoint for its activity, and prints the sum. */
public final class TopCommand {
    private static final int DEPTH_MAX = 3;

    /** The most that a member lists. All are fetched, which makes the sums more exact. */
    private static final int ENTRIES_MAX = 100;

    /** How often the command waits for the members' first windows before it prints. */
    private static final int WAITS_MAX = 3;

    private static final Duration PAUSE_MAX = Duration.ofSeconds(2);
    private static final Duration PAUSE_MARGIN = Duration.ofMillis(50);
    private static final int STDOUT = 1;
    private static final String CLEAR_SCREEN = "\033[H\033[2J";

    private final CommandConsole console;
    private final Activity.Order order;
    private final int depth;
    private final int limit;
    private final boolean json;
    private final boolean hex;
    private final boolean refreshes;

    /** What one endpoint has answered. */
    private sealed interface Reply {}

    private record Counted(Activity activity) implements Reply {}

    /**
     * @param isLasting whether asking again would not help
     */
    private record Failed(String reason, boolean isLasting) implements Reply {}

    /** Checks the flags, before any request is sent. */
    public TopCommand(CommandFlags flags, GlobalFlags settings, CommandConsole console) {
        flags.requireArguments(0, "top command accepts no arguments");
        settings.requireFormat("simple", "table", "json");
        this.console = console;
        order = parseOrder(flags.text("--sort-by", "requests"));
        depth = parseCount(flags, "--depth", 2, DEPTH_MAX);
        limit = parseCount(flags, "--limit", 10, ENTRIES_MAX);
        json = settings.format().equals("json");
        hex = settings.hex();
        refreshes = !json && !flags.isEnabled("--once") && ProgressLine.isTerminal(STDOUT);
    }

    private static Activity.Order parseOrder(String text) {
        return switch (text) {
            case "requests" -> Activity.Order.COUNT;
            case "bytes" -> Activity.Order.BYTES;
            default ->
                    throw new CommandException("--sort-by must be requests or bytes, was " + text);
        };
    }

    private static int parseCount(CommandFlags flags, String name, int fallback, int max) {
        long value = flags.text(name, "").isEmpty() ? fallback : flags.number(name);
        if (value < 1 || value > max) {
            throw new CommandException(
                    "%s must be from 1 to %d, was %d".formatted(name, max, value));
        }
        return (int) value;
    }

    /** Returns whether every endpoint has responded. */
    public boolean run(Client client, List<String> endpoints) throws InterruptedException {
        Map<String, Reply> replies = new LinkedHashMap<>();
        ask(client, endpoints, replies);
        for (int waits = 0; waits < WAITS_MAX && isStarting(replies); waits++) {
            pause(replies);
            // An endpoint that is down would delay the round until the others had stopped counting.
            List<String> responding =
                    endpoints.stream()
                            .filter(each -> replies.get(each) instanceof Counted)
                            .toList();
            ask(client, responding, replies);
        }
        while (true) {
            boolean isComplete = print(replies);
            if (!refreshes
                    || replies.values().stream()
                            .allMatch(
                                    each -> each instanceof Failed failed && failed.isLasting())) {
                return isComplete;
            }
            pause(replies);
            ask(client.withTimeout(PAUSE_MAX), endpoints, replies);
        }
    }

    private void ask(Client client, List<String> endpoints, Map<String, Reply> replies) {
        Map<String, CompletableFuture<Activity>> calls = new LinkedHashMap<>();
        for (String endpoint : endpoints) {
            calls.put(endpoint, client.async().activity(endpoint, order, depth, ENTRIES_MAX));
        }
        calls.forEach((endpoint, call) -> replies.put(endpoint, await(call)));
    }

    private static Reply await(CompletableFuture<Activity> call) {
        try {
            return new Counted(call.join());
        } catch (CompletionException wrapped) {
            if (!(wrapped.getCause() instanceof CallException failure)) {
                throw wrapped;
            }
            String reason = EtcdctlErrors.format(failure);
            return switch (failure.code()) {
                case "UNIMPLEMENTED" ->
                        new Failed(
                                "the server lacks top, which needs a Jangada member newer than 0.5;"
                                        + " etcd does not have it",
                                true);
                case "PERMISSION_DENIED", "UNAUTHENTICATED", "INVALID_ARGUMENT" ->
                        new Failed(reason + "; top needs a user with the role root", true);
                default -> new Failed(reason, false);
            };
        }
    }

    private static List<Activity> activities(Map<String, Reply> replies) {
        List<Activity> activities = new ArrayList<>();
        for (Reply reply : replies.values()) {
            if (reply instanceof Counted counted) {
                activities.add(counted.activity());
            }
        }
        return activities;
    }

    private static boolean isStarting(Map<String, Reply> replies) {
        return activities(replies).stream().anyMatch(each -> each.window().isZero());
    }

    /** Waits until every member has a new window. */
    private static void pause(Map<String, Reply> replies) throws InterruptedException {
        Duration longest =
                activities(replies).stream()
                        .map(Activity::untilNext)
                        .max(Comparator.naturalOrder())
                        .filter(wait -> wait.compareTo(PAUSE_MAX) < 0)
                        .orElse(PAUSE_MAX);
        Thread.sleep(longest.plus(PAUSE_MARGIN));
    }

    /** Returns whether the output covers every endpoint. */
    private boolean print(Map<String, Reply> replies) {
        // A member may have several endpoints.
        Map<Long, Activity> members = new LinkedHashMap<>();
        StringBuilder problems = new StringBuilder();
        replies.forEach((endpoint, reply) -> {
            if (reply instanceof Counted(Activity activity) && !activity.window().isZero()) {
                members.put(activity.memberId(), activity);
            } else {
                String reason =
                        reply instanceof Failed failed
                                ? failed.reason()
                                : "it has only begun to count";
                problems.append(
                        "Failed to get the activity of endpoint %s (%s)\n"
                                .formatted(ByteText.of(endpoint), reason));
            }
        });
        if (!members.isEmpty()) {
            var formatter = new ActivityFormatter(List.copyOf(members.values()), order, limit);
            console.out(
                    (refreshes ? CLEAR_SCREEN : "")
                            + (json ? formatter.json() : formatter.text(hex)));
        }
        console.err(problems.toString());
        return problems.isEmpty();
    }
}
