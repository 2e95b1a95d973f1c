package io.jangada.client.cli.output;

import io.jangada.client.Lease;
import io.jangada.client.Maintenance;
import io.jangada.client.MemberStatus;
import io.jangada.client.Members;
import io.jangada.client.Result;
import io.jangada.client.Users;
import io.jangada.client.VersionedStatus;
import io.jangada.client.Watch;
import io.jangada.client.cli.text.ByteText;
import io.jangada.client.cli.text.CommandConsole;
import io.jangada.client.cli.text.CommandException;

import org.jspecify.annotations.Nullable;

import java.util.List;

/** Prints the result of a command in one of the {@code --write-out} formats. */
public interface ResultPrinter {

    void put(Result.Put result);

    void get(Result.Get result);

    void delete(Result.Delete result);

    void txn(Result.Txn result);

    void members(Members result);

    /** Prints the result of adding the member {@code name} with the peer URLs {@code urls}. */
    void memberAdded(String name, List<String> urls, Members.Added result);

    /**
     * Prints a membership change. {@code how} is the verb with its preposition, such as "removed
     * from".
     */
    void memberChanged(String how, long id, Members result);

    void leaseGranted(Lease result);

    void leaseRenewed(Lease result);

    void leaseRevoked(long id, Result.Header result);

    /** Prints a lease's TTL. {@code keys} says whether the attached keys were requested. */
    void leaseTimeToLive(Lease.Left result, boolean keys);

    void leases(Lease.All result);

    void events(Watch.Events result);

    void authStatus(Users.Status result);

    /** Prints a change of users or roles. {@code sentence} describes it, as {@link ByteText}. */
    void authChanged(String sentence, Result.Header result);

    void users(Users.Names result);

    void userRoles(String user, Users.Names result);

    void roles(Users.Names result);

    void role(String name, Users.Role result);

    void endpointStatuses(List<EndpointStatus> results);

    void endpointHealths(List<EndpointHealth> results);

    void alarms(Maintenance.Alarms result);

    void endpointHashes(List<EndpointHash> results);

    /** Prints a downgrade result. {@code action} is the name of the subcommand. */
    void downgrade(String action, Maintenance.ClusterVersion result);

    /** The hash of one endpoint's key history. */
    record EndpointHash(String endpoint, Maintenance.Sum hash) {}

    /** The status of one endpoint. */
    record EndpointStatus(String endpoint, VersionedStatus versioned) {
        MemberStatus status() {
            return versioned.status();
        }
    }

    /** The result of one endpoint's health check; {@code error} is null if it is healthy. */
    record EndpointHealth(String endpoint, long tookNanos, @Nullable String error) {}

    static ResultPrinter of(String format, boolean hex, boolean valueOnly, CommandConsole console) {
        if (valueOnly && !format.equals("simple")) {
            throw new CommandException("print-value-only is only for `--write-out=simple`");
        }
        return switch (format) {
            case "simple" -> new SimplePrinter(console, hex, valueOnly);
            case "json" -> new JsonPrinter(console, hex);
            case "fields" -> new FieldsPrinter(console, hex);
            case "table" -> new TablePrinter(console);
            case "protobuf" -> new ProtobufPrinter(console);
            default -> throw new CommandException("unsupported output format");
        };
    }
}
