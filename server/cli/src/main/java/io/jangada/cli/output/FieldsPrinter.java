package io.jangada.cli.output;

import io.jangada.cli.text.ByteText;
import io.jangada.cli.text.CommandConsole;
import io.jangada.client.KeyListing;
import io.jangada.client.KeyUsage;
import io.jangada.client.KeyValue;
import io.jangada.client.Lease;
import io.jangada.client.Maintenance;
import io.jangada.client.MemberStatus;
import io.jangada.client.Members;
import io.jangada.client.Permission;
import io.jangada.client.Result;
import io.jangada.client.Result.Header;
import io.jangada.client.Users;
import io.jangada.client.VersionedStatus;
import io.jangada.client.Watch;

import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;

/**
 * Prints results for {@code --write-out=fields}: one {@code "Name" : value} per line. As in
 * etcdctl, users have no such format.
 */
record FieldsPrinter(CommandConsole console, boolean hex) implements ResultPrinter {
    @Override
    public String format() {
        return "fields";
    }

    @Override
    public void result(Result result) {
        header(result.header());
        switch (result) {
            case Result.Put put -> put.previous().ifPresent(kv -> keyValue("Prev", kv));
            case Result.Get get -> {
                rangePage(get.kvs());
                rangeEnd(get.more(), get.count());
            }
            case Result.Delete delete -> {
                field("Deleted", delete.deleted());
                delete.previous().forEach(kv -> keyValue("Prev", kv));
            }
            case Result.Txn txn -> {
                field("Succeeded", txn.succeeded());
                txn.results().forEach(this::result);
            }
            case Result.Compact ignored -> {}
        }
    }

    @Override
    public void rangeStart(Header header, List<KeyValue> kvs) {
        header(header);
        rangePage(kvs);
    }

    @Override
    public void rangePage(List<KeyValue> kvs) {
        kvs.forEach(kv -> keyValue("", kv));
    }

    @Override
    public void rangeEnd(boolean more, long count) {
        field("More", more);
        field("Count", count);
    }

    @Override
    public void listing(KeyListing page) {
        header(page.header());
        for (KeyListing.Entry entry : page.entries()) {
            field("Name", ByteText.quote(ByteText.of(entry.name())));
            field("Folder", entry.isFolder());
            field("Keys", entry.keys());
        }
        field("More", page.next().isPresent());
    }

    @Override
    public void usage(KeyUsage usage) {
        header(usage.header());
        for (KeyUsage.Entry entry : usage.entries()) {
            field("Name", ByteText.quote(ByteText.of(entry.name())));
            field("Folder", entry.isFolder());
            sizes("", entry);
        }
        sizes("Total", usage.total());
        field("Omitted", usage.omittedEntries());
    }

    private void sizes(String prefix, KeyUsage.Entry entry) {
        field(prefix + "Keys", entry.keys());
        field(prefix + "LiveBytes", entry.liveBytes());
        field(prefix + "HistoryBytes", entry.historyBytes());
    }

    @Override
    public void members(Members result) {
        header(result.header());
        for (Members.Member member : result.members()) {
            field("ID", id(member.id()));
            quoted("Name", member.name());
            member.peerUrls().forEach(url -> quoted("PeerURL", url));
            member.clientUrls().forEach(url -> quoted("ClientURL", url));
            field("IsLearner", member.learner());
            console.out("\n");
        }
    }

    @Override
    public void memberAdded(String name, List<String> urls, Members.Added result) {
        header(result.all().header());
        field("ID", id(result.member().id()));
        result.member().peerUrls().forEach(url -> quoted("PeerURL", url));
    }

    @Override
    public void memberChanged(String how, long id, Members result) {
        header(result.header());
    }

    @Override
    public void leaseGranted(Lease result) {
        header(result.header());
        field("ID", lease(result.id()));
        field("TTL", result.ttl());
    }

    @Override
    public void leaseRenewed(Lease result) {
        leaseGranted(result);
    }

    @Override
    public void leaseRevoked(long id, Header result) {
        header(result);
    }

    @Override
    public void leaseTimeToLive(Lease.Left result, boolean keys) {
        leaseGranted(new Lease(result.header(), result.id(), result.ttl()));
        field("GrantedTTL", result.grantedTtl());
        result.keys().forEach(key -> field("Key", ByteText.quote(ByteText.of(key))));
    }

    @Override
    public void leases(Lease.All result) {
        header(result.header());
        result.ids().forEach(id -> field("ID", lease(id)));
    }

    @Override
    public void events(Watch.Events result) {
        header(result.header());
        for (Watch.Event event : result.events()) {
            field("Type", event.kind().name());
            event.previous().ifPresent(kv -> keyValue("Prev", kv));
            keyValue("", event.kv());
        }
    }

    @Override
    public void authStatus(Users.Status result) {
        header(result.header());
        field("Enabled", result.enabled());
        field("AuthRevision", Long.toUnsignedString(result.revision()));
    }

    @Override
    public void authChanged(String sentence, Header result) {
        header(result);
    }

    @Override
    public void roles(Users.Names result) {
        header(result.header());
        field(
                "Roles",
                result.names().stream()
                        .map(name -> ByteText.quote(ByteText.of(name)))
                        .collect(Collectors.joining(" ")));
    }

    @Override
    public void role(String name, Users.Role result) {
        header(result.header());
        for (Permission permission : result.permissions()) {
            field("PermType", " " + permission.type());
            field("Key", ByteText.quote(ByteText.of(permission.range().key())));
            field("RangeEnd", ByteText.quote(ByteText.of(permission.range().end())));
        }
    }

    @Override
    public void endpointStatuses(List<EndpointStatus> results) {
        for (EndpointStatus result : results) {
            MemberStatus status = result.status();
            header(status.header());
            quoted("Version", status.version());
            quoted("StorageVersion", status.storageVersion());
            field("DBSize", status.dbSize());
            field("DBSizeInUse", status.dbSizeInUse());
            field("DBSizeQuota", status.dbSizeQuota());
            field("Leader", Long.toUnsignedString(status.leader()));
            field("IsLearner", status.learner());
            field("RaftIndex", Long.toUnsignedString(status.raftIndex()));
            field("RaftTerm", Long.toUnsignedString(status.raftTerm()));
            field("RaftAppliedIndex", Long.toUnsignedString(status.raftAppliedIndex()));
            field("Errors", ByteText.of("[" + String.join(" ", status.errors()) + "]"));
            field("Endpoint", ByteText.quote(result.endpoint()));
            quoted("DowngradeTargetVersion", status.downgradeTargetVersion());
            field("DowngradeEnabled", status.downgradeEnabled());
            VersionedStatus versioned = result.versioned();
            if (versioned.hasVersions()) {
                quoted("JangadaVersion", versioned.jangadaVersion());
                field("JangadaClusterVersion", versioned.clusterVersion());
                field("JangadaMaxClusterVersion", versioned.maxClusterVersion());
            }
            if (versioned.historyId() != 0) {
                quoted("JangadaHistory", "%016x".formatted(versioned.historyId()));
            }
            console.out("\n");
        }
    }

    @Override
    public void endpointHealths(List<EndpointHealth> results) {
        for (EndpointHealth health : results) {
            field("Endpoint", ByteText.quote(health.endpoint()));
            field("Health", health.error() == null);
            field("Took", ByteText.formatDuration(health.tookNanos()));
            field("Error", Objects.requireNonNullElse(health.error(), ""));
            console.out("\n");
        }
    }

    @Override
    public void alarms(Maintenance.Alarms result) {
        header(result.header());
        for (Maintenance.Alarm alarm : result.alarms()) {
            field("MemberID", id(alarm.memberId()));
            field("AlarmType", alarm.name());
            console.out("\n");
        }
    }

    @Override
    public void endpointHashes(List<EndpointHash> results) {
        for (EndpointHash result : results) {
            header(result.hash().header());
            field("Endpoint", ByteText.quote(result.endpoint()));
            field("Hash", result.hash().value());
            field("HashRevision", result.hash().revision());
            console.out("\n");
        }
    }

    @Override
    public void downgrade(String action, Maintenance.ClusterVersion result) {
        header(result.header());
        quoted("Version", result.version());
    }

    private void header(Header header) {
        field("ClusterID", id(header.clusterId()));
        field("MemberID", id(header.memberId()));
        if (header.revision() > 0) { // Some responses have no revision.
            field("Revision", header.revision());
        }
        field("RaftTerm", Long.toUnsignedString(header.term()));
    }

    private void keyValue(String prefix, KeyValue kv) {
        field(prefix + "Key", ByteText.quote(ByteText.of(kv.key())));
        field(prefix + "CreateRevision", kv.createRevision());
        field(prefix + "ModRevision", kv.modRevision());
        field(prefix + "Version", kv.version());
        field(prefix + "Value", ByteText.quote(ByteText.of(kv.value())));
        field(prefix + "Lease", lease(kv.lease()));
    }

    private String id(long id) {
        return hex ? Long.toHexString(id) : Long.toUnsignedString(id);
    }

    private String lease(long id) {
        return hex ? "%016x".formatted(id) : Long.toString(id);
    }

    private void quoted(String name, String characters) {
        field(name, ByteText.quote(ByteText.of(characters)));
    }

    private void field(String name, Object value) {
        console.out("\"" + name + "\" : " + value + "\n");
    }
}
