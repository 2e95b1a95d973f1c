package io.jangada.cli.command;

import io.jangada.cli.args.CommandFlags;
import io.jangada.cli.output.ResultPrinter;
import io.jangada.cli.text.ByteText;
import io.jangada.cli.text.CommandException;
import io.jangada.client.CallException;
import io.jangada.client.Client;
import io.jangada.client.Members;

import java.util.List;
import java.util.Locale;
import java.util.function.LongFunction;
import java.util.stream.Collectors;

/** Runs the {@code member} commands, which list and change the cluster's members. */
public record MemberCommands(CommandFlags flags, ResultPrinter printer, List<String> endpoints) {

    /** Validates the arguments before it sends any request. */
    public void run(String command, Client client) {
        switch (command) {
            case "add" -> add(client);
            case "remove" -> change("removed from", client::removeMember);
            case "update" -> change("updated in", id -> client.updateMember(id, parsePeerUrls()));
            case "promote" -> change("promoted in", client::promoteMember);
            case "readmit" -> change("re-admitted to", id -> readmit(client, id));
            default -> printer.members(client.members(KvArgumentParser.isSerializable(flags)));
        }
    }

    private void change(String how, LongFunction<Members> call) {
        long id = parseMemberId();
        printer.memberChanged(how, id, call.apply(id));
    }

    /** A wiped member may stop before every peer has refused it, so any endpoint may be the one. */
    private Members readmit(Client client, long id) {
        CallException.Failed unknown;
        try {
            return client.readmitMember(id);
        } catch (CallException.Failed failed) {
            if (!hasNotRefused(failed)) {
                throw failed;
            }
            unknown = failed;
        }
        for (String endpoint : endpoints) {
            try {
                return client.pinnedTo(endpoint).readmitMember(id);
            } catch (CallException.Failed failed) {
                unknown = hasNotRefused(failed) ? unknown : failed;
            } catch (CallException.TimedOut ignored) {
                // This may be the refused member itself.
            }
        }
        throw unknown;
    }

    private static boolean hasNotRefused(CallException failure) {
        return String.valueOf(failure.getMessage()).contains(" has not refused member ");
    }

    private void add(Client client) {
        List<String> arguments = flags.arguments();
        if (arguments.isEmpty()) {
            throw new CommandException("member name not provided");
        }
        if (arguments.size() > 1) {
            String advice =
                    arguments.stream()
                            .filter(each -> each.toLowerCase(Locale.ROOT).startsWith("http"))
                            .map(", did you mean --peer-urls="::concat)
                            .collect(Collectors.joining());
            throw new CommandException("too many arguments" + advice);
        }
        List<String> urls = parsePeerUrls();
        printer.memberAdded(
                ByteText.decode(arguments.getFirst()),
                urls,
                client.addMember(urls, flags.isEnabled("--learner")));
    }

    private List<String> parsePeerUrls() {
        List<String> urls = flags.list("--peer-urls", List.of());
        if (urls.isEmpty() || urls.contains("")) {
            throw new CommandException("member peer urls not provided");
        }
        return urls;
    }

    /** Returns the only argument, a member's ID. */
    public long parseMemberId() {
        String text = flags.onlyArgument("member ID is not provided");
        try {
            return CommandFlags.parseMemberId(text);
        } catch (CommandException notAnId) {
            throw new CommandException(
                    "bad member ID arg (%s), expecting ID in Hex".formatted(notAnId.getMessage()));
        }
    }
}
