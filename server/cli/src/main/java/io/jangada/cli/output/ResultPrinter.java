package io.jangada.cli.output;

import io.jangada.cli.text.ByteText;
import io.jangada.cli.text.CommandConsole;
import io.jangada.cli.text.CommandException;
import io.jangada.client.KeyListing;
import io.jangada.client.KeyUsage;
import io.jangada.client.KeyValue;
import io.jangada.client.Lease;
import io.jangada.client.Maintenance;
import io.jangada.client.MemberStatus;
import io.jangada.client.Members;
import io.jangada.client.Result;
import io.jangada.client.Users;
import io.jangada.client.VersionedStatus;
import io.jangada.client.Watch;

import org.jspecify.annotations.Nullable;

import java.util.List;

/**
 * Prints the result of a command in one of the {@code --write-out} formats. A format overrides the
 * methods of the results that it can print.
 */
public interface ResultPrinter {

    /** Returns the value of {@code --write-out} that selects this printer. */
    String format();

    default CommandException unsupported() {
        return new CommandException(format() + " not supported as output format");
    }

    /** Prints the result of a put, a get, a delete or a transaction. */
    default void result(Result result) {
        throw unsupported();
    }

    /**
     * Begins the result of a get with its first page. With {@link #rangePage} for each further page
     * and {@link #rangeEnd}, this prints the same as {@link #result}.
     */
    default void rangeStart(Result.Header header, List<KeyValue> kvs) {
        rangePage(kvs);
    }

    default void rangePage(List<KeyValue> kvs) {
        throw unsupported();
    }

    default void rangeEnd(boolean more, long count) {}

    /** Prints one page of {@code ls}. */
    void listing(KeyListing page);

    void usage(KeyUsage usage);

    void members(Members result);

    /** Prints the result of adding the member {@code name} with the peer URLs {@code urls}. */
    default void memberAdded(String name, List<String> urls, Members.Added result) {
        throw unsupported();
    }

    /**
     * Prints a membership change. {@code how} is the verb with its preposition, such as "removed
     * from".
     */
    default void memberChanged(String how, long id, Members result) {
        throw unsupported();
    }

    default void leaseGranted(Lease result) {
        throw unsupported();
    }

    default void leaseRenewed(Lease result) {
        throw unsupported();
    }

    default void leaseRevoked(long id, Result.Header result) {
        throw unsupported();
    }

    /** Prints a lease's TTL. {@code keys} says whether the attached keys were requested. */
    default void leaseTimeToLive(Lease.Left result, boolean keys) {
        throw unsupported();
    }

    default void leases(Lease.All result) {
        throw unsupported();
    }

    default void events(Watch.Events result) {
        throw unsupported();
    }

    default void authStatus(Users.Status result) {
        throw unsupported();
    }

    /** Prints a change of users or roles. {@code sentence} describes it, as {@link ByteText}. */
    default void authChanged(String sentence, Result.Header result) {
        throw unsupported();
    }

    default void users(Users.Names result) {
        throw unsupported();
    }

    default void userRoles(String user, Users.Names result) {
        throw unsupported();
    }

    default void roles(Users.Names result) {
        throw unsupported();
    }

    default void role(String name, Users.Role result) {
        throw unsupported();
    }

    default void endpointStatuses(List<EndpointStatus> results) {
        throw unsupported();
    }

    default void endpointHealths(List<EndpointHealth> results) {
        throw unsupported();
    }

    default void alarms(Maintenance.Alarms result) {
        throw unsupported();
    }

    default void endpointHashes(List<EndpointHash> results) {
        throw unsupported();
    }

    /** Prints a downgrade result. {@code action} is the name of the subcommand. */
    default void downgrade(String action, Maintenance.ClusterVersion result) {
        throw unsupported();
    }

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
            case "table" -> new TablePrinter(console, hex);
            case "protobuf" -> new ProtobufPrinter(console);
            default -> throw new CommandException("unsupported output format");
        };
    }
}
