package io.jangada.client.cli.output;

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
import io.jangada.client.cli.text.ByteText;
import io.jangada.client.cli.text.CommandConsole;
import io.jangada.client.cli.text.CommandException;

import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;

/** Prints results for {@code --write-out=fields}: one {@code "Name" : value} per line. */
record FieldsPrinter(CommandConsole console, boolean hex) implements ResultPrinter {

    @Override
    public void put(Result.Put result) {
        header(result.header());
        result.previous().ifPresent(kv -> keyValue("Prev", kv));
    }

    @Override
    public void get(Result.Get result) {
        header(result.header());
        result.kvs().forEach(kv -> keyValue("", kv));
        field("More", Boolean.toString(result.more()));
        field("Count", Long.toString(result.count()));
    }

    @Override
    public void delete(Result.Delete result) {
        header(result.header());
        field("Deleted", Long.toString(result.deleted()));
        result.previous().forEach(kv -> keyValue("Prev", kv));
    }

    @Override
    public void txn(Result.Txn result) {
        header(result.header());
        field("Succeeded", Boolean.toString(result.succeeded()));
        for (Result part : result.results()) {
            switch (part) {
                case Result.Put put -> put(put);
                case Result.Get get -> get(get);
                case Result.Delete delete -> delete(delete);
                case Result.Txn txn -> txn(txn);
                case Result.Compact ignored -> {}
            }
        }
    }

    @Override
    public void members(Members result) {
        header(result.header());
        for (Members.Member member : result.members()) {
            field("ID", id(member.id()));
            quoted("Name", member.name());
            member.peerUrls().forEach(url -> quoted("PeerURL", url));
            member.clientUrls().forEach(url -> quoted("ClientURL", url));
            field("IsLearner", Boolean.toString(member.learner()));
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
        field("TTL", Long.toString(result.ttl()));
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
        field("GrantedTTL", Long.toString(result.grantedTtl()));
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
        field("Enabled", Boolean.toString(result.enabled()));
        field("AuthRevision", Long.toUnsignedString(result.revision()));
    }

    @Override
    public void authChanged(String sentence, Header result) {
        header(result);
    }

    @Override
    public void users(Users.Names result) {
        throw unsupported();
    }

    @Override
    public void userRoles(String user, Users.Names result) {
        throw unsupported();
    }

    /** etcdctl has no fields format for these results either. */
    private static CommandException unsupported() {
        return new CommandException("fields not supported as output format");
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
            field("DBSize", Long.toString(status.dbSize()));
            field("DBSizeInUse", Long.toString(status.dbSizeInUse()));
            field("DBSizeQuota", Long.toString(status.dbSizeQuota()));
            field("Leader", Long.toUnsignedString(status.leader()));
            field("IsLearner", Boolean.toString(status.learner()));
            field("RaftIndex", Long.toUnsignedString(status.raftIndex()));
            field("RaftTerm", Long.toUnsignedString(status.raftTerm()));
            field("RaftAppliedIndex", Long.toUnsignedString(status.raftAppliedIndex()));
            field("Errors", ByteText.of("[" + String.join(" ", status.errors()) + "]"));
            field("Endpoint", ByteText.quote(result.endpoint()));
            quoted("DowngradeTargetVersion", status.downgradeTargetVersion());
            field("DowngradeEnabled", Boolean.toString(status.downgradeEnabled()));
            VersionedStatus versioned = result.versioned();
            if (versioned.hasVersions()) {
                quoted("JangadaVersion", versioned.jangadaVersion());
                field("JangadaClusterVersion", Integer.toString(versioned.clusterVersion()));
                field("JangadaMaxClusterVersion", Integer.toString(versioned.maxClusterVersion()));
            }
            console.out("\n");
        }
    }

    @Override
    public void endpointHealths(List<EndpointHealth> results) {
        for (EndpointHealth health : results) {
            field("Endpoint", ByteText.quote(health.endpoint()));
            field("Health", Boolean.toString(health.error() == null));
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
            field("Hash", Long.toString(result.hash().value()));
            field("HashRevision", Long.toString(result.hash().revision()));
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
            field("Revision", Long.toString(header.revision()));
        }
        field("RaftTerm", Long.toUnsignedString(header.term()));
    }

    private void keyValue(String prefix, KeyValue kv) {
        field(prefix + "Key", ByteText.quote(ByteText.of(kv.key())));
        field(prefix + "CreateRevision", Long.toString(kv.createRevision()));
        field(prefix + "ModRevision", Long.toString(kv.modRevision()));
        field(prefix + "Version", Long.toString(kv.version()));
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

    private void field(String name, String value) {
        console.out("\"" + name + "\" : " + value + "\n");
    }
}
