package io.jangada.cli.output;

import io.jangada.cli.text.ByteText;
import io.jangada.cli.text.CommandConsole;
import io.jangada.client.KeyListing;
import io.jangada.client.KeyUsage;
import io.jangada.client.KeyValue;
import io.jangada.client.Lease;
import io.jangada.client.Maintenance;
import io.jangada.client.Members;
import io.jangada.client.Permission;
import io.jangada.client.Result;
import io.jangada.client.Users;
import io.jangada.client.Watch;

import java.util.List;
import java.util.stream.Collectors;

/**
 * Prints results for {@code --write-out=simple}, the default: one unlabelled item per line, for
 * people and shell scripts.
 */
public record SimplePrinter(CommandConsole console, boolean hex, boolean valueOnly)
        implements ResultPrinter {
    @Override
    public String format() {
        return "simple";
    }

    @Override
    public void result(Result result) {
        switch (result) {
            case Result.Put put -> {
                line("OK");
                put.previous().ifPresent(this::keyValue);
            }
            case Result.Get get -> get.kvs().forEach(this::keyValue);
            case Result.Delete delete -> {
                line(Long.toString(delete.deleted()));
                delete.previous().forEach(this::keyValue);
            }
            case Result.Txn txn -> {
                line(txn.succeeded() ? "SUCCESS" : "FAILURE");
                for (Result part : txn.results()) {
                    line("");
                    result(part);
                }
            }
            case Result.Compact ignored -> {}
        }
    }

    @Override
    public void rangePage(List<KeyValue> kvs) {
        kvs.forEach(this::keyValue);
    }

    @Override
    public void listing(KeyListing page) {
        new KeyLevelRows(hex).of(page).forEach(this::alignedRow);
    }

    @Override
    public void usage(KeyUsage usage) {
        alignedRow(KeyLevelRows.USAGE_COLUMNS);
        new KeyLevelRows(hex).of(usage).forEach(this::alignedRow);
    }

    private void alignedRow(List<String> cells) {
        line(("%9s  ".repeat(cells.size() - 1) + "%s").formatted(cells.toArray()));
    }

    @Override
    public void members(Members result) {
        TableRows.members(result).forEach(row -> line(String.join(", ", row)));
    }

    @Override
    public void memberAdded(String name, List<String> urls, Members.Added result) {
        long id = result.member().id();
        memberChanged(
                result.member().learner() ? "added as learner to" : "added to", id, result.all());
        String cluster =
                result.all().members().stream()
                        .flatMap(member ->
                                member.peerUrls().stream()
                                        .map(url ->
                                                (member.id() == id ? name : member.name())
                                                        + "="
                                                        + url))
                        .collect(Collectors.joining(","));
        line("");
        line("ETCD_NAME=" + quoted(name));
        line("ETCD_INITIAL_CLUSTER=" + quoted(cluster));
        line("ETCD_INITIAL_ADVERTISE_PEER_URLS=" + quoted(String.join(",", urls)));
        line("ETCD_INITIAL_CLUSTER_STATE=" + quoted("existing"));
    }

    private static String quoted(String text) {
        return ByteText.quote(ByteText.of(text));
    }

    @Override
    public void memberChanged(String how, long id, Members result) {
        line("Member %16x %s cluster %16x".formatted(id, how, result.header().clusterId()));
    }

    @Override
    public void leaseGranted(Lease result) {
        line("lease %016x granted with TTL(%ds)".formatted(result.id(), result.ttl()));
    }

    @Override
    public void leaseRenewed(Lease result) {
        line("lease %016x keepalived with TTL(%d)".formatted(result.id(), result.ttl()));
    }

    @Override
    public void leaseRevoked(long id, Result.Header result) {
        line("lease %016x revoked".formatted(id));
    }

    @Override
    public void leaseTimeToLive(Lease.Left result, boolean keys) {
        if (result.grantedTtl() == 0 && result.ttl() == -1) {
            line("lease %016x already expired".formatted(result.id()));
            return;
        }
        String attached =
                result.keys().stream()
                        .map(ByteText::of)
                        .collect(Collectors.joining(" ", "([", "])"));
        line(
                "lease %016x granted with TTL(%ds), remaining(%ds)"
                                .formatted(result.id(), result.grantedTtl(), result.ttl())
                        + (keys ? ", attached keys" + attached : ""));
    }

    @Override
    public void leases(Lease.All result) {
        line("found " + result.ids().size() + " leases");
        result.ids().forEach(id -> line("%016x".formatted(id)));
    }

    @Override
    public void events(Watch.Events result) {
        for (Watch.Event event : result.events()) {
            line(event.kind().name());
            event.previous().ifPresent(this::keyValue);
            keyValue(event.kv());
        }
    }

    @Override
    public void authStatus(Users.Status result) {
        line("Authentication Status: " + result.enabled());
        line("AuthRevision: " + Long.toUnsignedString(result.revision()));
    }

    @Override
    public void authChanged(String sentence, Result.Header result) {
        line(sentence);
    }

    @Override
    public void users(Users.Names result) {
        result.names().forEach(name -> line(ByteText.of(name)));
    }

    @Override
    public void userRoles(String user, Users.Names result) {
        line("User: " + user);
        String roles = result.names().stream().map(" "::concat).collect(Collectors.joining());
        line("Roles:" + ByteText.of(roles));
    }

    @Override
    public void roles(Users.Names result) {
        users(result);
    }

    @Override
    public void role(String name, Users.Role result) {
        line("Role " + name);
        line("KV Read:");
        permissions(result, Permission.Type.WRITE);
        line("KV Write:");
        permissions(result, Permission.Type.READ);
    }

    private void permissions(Users.Role role, Permission.Type excluded) {
        role.permissions().stream()
                .filter(permission -> permission.type() != excluded)
                .forEach(permission ->
                        line("\t" + KeyRangeFormatter.formatPermission(permission.range())));
    }

    @Override
    public void endpointStatuses(List<EndpointStatus> results) {
        TableRows.statuses(results).forEach(row -> line(String.join(", ", row)));
    }

    @Override
    public void endpointHealths(List<EndpointHealth> results) {
        for (EndpointHealth health : results) {
            if (health.error() == null) {
                line(
                        health.endpoint()
                                + " is healthy: successfully committed proposal: took = "
                                + ByteText.formatDuration(health.tookNanos()));
            } else {
                console.err(
                        health.endpoint()
                                + " is unhealthy: failed to commit proposal: "
                                + health.error()
                                + "\n");
            }
        }
    }

    @Override
    public void alarms(Maintenance.Alarms result) {
        for (Maintenance.Alarm alarm : result.alarms()) {
            line(
                    "memberID:%s alarm:%s "
                            .formatted(Long.toUnsignedString(alarm.memberId()), alarm.name()));
        }
    }

    @Override
    public void endpointHashes(List<EndpointHash> results) {
        TableRows.hashes(results).forEach(row -> line(String.join(", ", row)));
    }

    @Override
    public void downgrade(String action, Maintenance.ClusterVersion result) {
        line("Downgrade " + action + " success, cluster version " + ByteText.of(result.version()));
    }

    private void keyValue(KeyValue kv) {
        if (!valueOnly) {
            line(hexIfRequested(ByteText.of(kv.key())));
        }
        line(hexIfRequested(ByteText.of(kv.value())));
    }

    private String hexIfRequested(String text) {
        return hex ? ByteText.hex(text) : text;
    }

    private void line(String text) {
        console.out(text + "\n");
    }
}
