package io.jangada.client.cli.output;

import io.jangada.client.Lease;
import io.jangada.client.Maintenance;
import io.jangada.client.Members;
import io.jangada.client.Result;
import io.jangada.client.Users;
import io.jangada.client.Watch;
import io.jangada.client.cli.text.ByteText;
import io.jangada.client.cli.text.CommandConsole;
import io.jangada.client.cli.text.CommandException;

import java.util.List;
import java.util.stream.IntStream;

/**
 * Prints results for {@code --write-out=table}, as ASCII tables. Only member and endpoint listings
 * support this format.
 */
public record TablePrinter(CommandConsole console) implements ResultPrinter {

    @Override
    public void put(Result.Put result) {
        throw unsupported();
    }

    @Override
    public void get(Result.Get result) {
        throw unsupported();
    }

    @Override
    public void delete(Result.Delete result) {
        throw unsupported();
    }

    @Override
    public void txn(Result.Txn result) {
        throw unsupported();
    }

    public static CommandException unsupported() {
        return new CommandException("table not supported as output format");
    }

    @Override
    public void members(Members result) {
        table(TableRows.MEMBER_COLUMNS, TableRows.members(result));
    }

    @Override
    public void endpointStatuses(List<EndpointStatus> results) {
        table(TableRows.statusColumns(results), TableRows.statuses(results));
    }

    @Override
    public void endpointHealths(List<EndpointHealth> results) {
        table(TableRows.HEALTH_COLUMNS, TableRows.healths(results));
    }

    @Override
    public void memberAdded(String name, List<String> urls, Members.Added result) {
        throw unsupported();
    }

    @Override
    public void memberChanged(String how, long id, Members result) {
        throw unsupported();
    }

    @Override
    public void leaseGranted(Lease result) {
        throw unsupported();
    }

    @Override
    public void leaseRenewed(Lease result) {
        throw unsupported();
    }

    @Override
    public void leaseRevoked(long id, Result.Header result) {
        throw unsupported();
    }

    @Override
    public void leaseTimeToLive(Lease.Left result, boolean keys) {
        throw unsupported();
    }

    @Override
    public void leases(Lease.All result) {
        throw unsupported();
    }

    @Override
    public void events(Watch.Events result) {
        throw unsupported();
    }

    @Override
    public void authStatus(Users.Status result) {
        throw unsupported();
    }

    @Override
    public void authChanged(String sentence, Result.Header result) {
        throw unsupported();
    }

    @Override
    public void users(Users.Names result) {
        throw unsupported();
    }

    @Override
    public void userRoles(String user, Users.Names result) {
        throw unsupported();
    }

    @Override
    public void roles(Users.Names result) {
        throw unsupported();
    }

    @Override
    public void role(String name, Users.Role result) {
        throw unsupported();
    }

    @Override
    public void alarms(Maintenance.Alarms result) {
        throw unsupported();
    }

    @Override
    public void downgrade(String action, Maintenance.ClusterVersion result) {
        throw unsupported();
    }

    @Override
    public void endpointHashes(List<EndpointHash> results) {
        table(TableRows.HASH_COLUMNS, TableRows.hashes(results));
    }

    private void table(List<String> head, List<List<String>> rows) {
        List<Integer> widths =
                IntStream.range(0, head.size()).mapToObj(i -> width(head, rows, i)).toList();
        StringBuilder rule = new StringBuilder("+");
        widths.forEach(width -> rule.append("-".repeat(width + 2)).append('+'));
        rule.append('\n');
        StringBuilder table = new StringBuilder(rule).append('|');
        for (int i = 0; i < head.size(); i++) {
            int gap = widths.get(i) - length(head.get(i));
            table.append(' ').append(" ".repeat(gap / 2)).append(head.get(i));
            table.append(" ".repeat(gap - gap / 2)).append(" |");
        }
        table.append('\n').append(rule);
        for (List<String> row : rows) {
            table.append('|');
            for (int i = 0; i < row.size(); i++) {
                int gap = widths.get(i) - length(row.get(i));
                table.append(' ').append(" ".repeat(gap)).append(row.get(i)).append(" |");
            }
            table.append('\n');
        }
        console.out(table.append(rule).toString());
    }

    private static int width(List<String> head, List<List<String>> rows, int column) {
        int widest = length(head.get(column));
        for (List<String> row : rows) {
            widest = Math.max(widest, length(row.get(column)));
        }
        return widest;
    }

    /** Returns the display width, counted in code points. */
    private static int length(String text) {
        String characters = ByteText.decode(text);
        return characters.codePointCount(0, characters.length());
    }
}
