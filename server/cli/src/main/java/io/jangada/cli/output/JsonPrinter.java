package io.jangada.cli.output;

import static io.jangada.cli.output.JsonObjectWriter.array;
import static io.jangada.cli.output.JsonObjectWriter.object;

import io.jangada.api.etcdserverpb.AlarmType;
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
import java.util.Optional;

/** Prints results for {@code --write-out=json}: one JSON document per result, on one line. */
record JsonPrinter(CommandConsole console, boolean hex) implements ResultPrinter {
    @Override
    public String format() {
        return "json";
    }

    @Override
    public void result(Result result) {
        line(json(result));
    }

    private static JsonObjectWriter json(Result result) {
        JsonObjectWriter json = response(result.header());
        return switch (result) {
            case Result.Put put -> withPrevious(json, put.previous());
            case Result.Get get ->
                    json.list("kvs", get.kvs(), JsonPrinter::keyValue)
                            .bool("more", get.more())
                            .number("count", get.count());
            case Result.Delete delete ->
                    json.number("deleted", delete.deleted())
                            .list("prev_kvs", delete.previous(), JsonPrinter::keyValue);
            case Result.Txn txn ->
                    json.bool("succeeded", txn.succeeded())
                            .list("responses", txn.results(), JsonPrinter::responseOp);
            case Result.Compact ignored -> json;
        };
    }

    private static JsonObjectWriter withPrevious(JsonObjectWriter json, Optional<KeyValue> kv) {
        return kv.isPresent() ? json.raw("prev_kv", keyValue(kv.get())) : json;
    }

    private static JsonObjectWriter responseOp(Result result) {
        String name =
                switch (result) {
                    case Result.Put ignored -> "response_put";
                    case Result.Get ignored -> "response_range";
                    case Result.Delete ignored -> "response_delete_range";
                    case Result.Txn ignored -> "response_txn";
                    case Result.Compact ignored ->
                            throw new IllegalStateException(
                                    "a transaction cannot contain a compaction");
                };
        return object().raw("Response", object().raw(name, json(result)));
    }

    private static JsonObjectWriter keyValue(KeyValue kv) {
        return object().bytes("key", kv.key())
                .number("create_revision", kv.createRevision())
                .number("mod_revision", kv.modRevision())
                .number("version", kv.version())
                .bytes("value", kv.value())
                .number("lease", kv.lease());
    }

    private static JsonObjectWriter response(Header header) {
        return object().raw("header", header(header));
    }

    /** Lease responses have these fields at the top level. */
    private static JsonObjectWriter header(Header header) {
        return object().unsigned("cluster_id", header.clusterId())
                .unsigned("member_id", header.memberId())
                .number("revision", header.revision())
                .unsigned("raft_term", header.term());
    }

    @Override
    public void leaseGranted(Lease result) {
        line(lease(result).raw("Error", JsonObjectWriter.quote("")));
    }

    @Override
    public void leaseRenewed(Lease result) {
        line(lease(result));
    }

    private static JsonObjectWriter lease(Lease lease) {
        return header(lease.header()).raw("ID", lease.id()).raw("TTL", lease.ttl());
    }

    @Override
    public void leaseRevoked(long id, Header result) {
        line(response(result));
    }

    @Override
    public void leaseTimeToLive(Lease.Left result, boolean keys) {
        String attached =
                result.keys().isEmpty() ? "null" : array(result.keys(), JsonObjectWriter::base64);
        line(
                header(result.header())
                        .raw("id", result.id())
                        .raw("ttl", result.ttl())
                        .raw("granted-ttl", result.grantedTtl())
                        .raw("keys", attached));
    }

    @Override
    public void leases(Lease.All result) {
        String ids = array(result.ids(), id -> object().raw("id", id));
        line(header(result.header()).raw("leases", ids));
    }

    @Override
    public void events(Watch.Events result) {
        line(
                object().raw("Header", header(result.header()))
                        .raw("Events", array(result.events(), JsonPrinter::event))
                        .raw("CompactRevision", "0")
                        .raw("Canceled", "false")
                        .raw("Created", "false"));
    }

    private static JsonObjectWriter event(Watch.Event event) {
        int type = event.kind() == Watch.Kind.DELETE ? 1 : 0;
        return withPrevious(
                object().number("type", type).raw("kv", keyValue(event.kv())), event.previous());
    }

    @Override
    public void authStatus(Users.Status result) {
        line(
                response(result.header())
                        .bool("enabled", result.enabled())
                        .unsigned("authRevision", result.revision()));
    }

    @Override
    public void authChanged(String sentence, Header result) {
        line(response(result));
    }

    @Override
    public void users(Users.Names result) {
        names("users", result);
    }

    @Override
    public void userRoles(String user, Users.Names result) {
        names("roles", result);
    }

    @Override
    public void roles(Users.Names result) {
        names("roles", result);
    }

    private void names(String field, Users.Names result) {
        line(response(result.header()).list(field, result.names(), JsonObjectWriter::quote));
    }

    @Override
    public void role(String name, Users.Role result) {
        line(response(result.header()).list("perm", result.permissions(), JsonPrinter::permission));
    }

    private static JsonObjectWriter permission(Permission permission) {
        return object().number("permType", ProtobufPrinter.wire(permission).getPermTypeValue())
                .bytes("key", permission.range().key())
                .bytes("range_end", permission.range().end());
    }

    @Override
    public void rangeStart(Header header, List<KeyValue> kvs) {
        console.out("{\"header\":" + header(header) + ",\"kvs\":[");
        if (!kvs.isEmpty()) {
            console.out(keyValue(kvs.getFirst()).toString());
            rangePage(kvs.subList(1, kvs.size()));
        }
    }

    @Override
    public void rangePage(List<KeyValue> kvs) {
        kvs.forEach(kv -> console.out("," + keyValue(kv)));
    }

    @Override
    public void rangeEnd(boolean more, long count) {
        line("]" + (more ? ",\"more\":true" : "") + ",\"count\":" + count + "}");
    }

    @Override
    public void listing(KeyListing page) {
        line(
                response(page.header())
                        .number("revision", page.revision())
                        .raw(
                                "entries",
                                JsonObjectWriter.array(page.entries(), JsonPrinter::listEntry))
                        .bool("more", page.next().isPresent()));
    }

    @Override
    public void usage(KeyUsage usage) {
        line(
                response(usage.header())
                        .number("revision", usage.revision())
                        .raw(
                                "entries",
                                JsonObjectWriter.array(usage.entries(), JsonPrinter::usageEntry))
                        .raw("total", usageEntry(usage.total()))
                        .number("omitted", usage.omittedEntries()));
    }

    private static JsonObjectWriter listEntry(KeyListing.Entry entry) {
        return object().bytes("name", entry.name())
                .bool("folder", entry.isFolder())
                .raw("keys", entry.keys());
    }

    private static JsonObjectWriter usageEntry(KeyUsage.Entry entry) {
        return object().bytes("name", entry.name())
                .bool("folder", entry.isFolder())
                .raw("keys", entry.keys())
                .raw("live_bytes", entry.liveBytes())
                .raw("history_bytes", entry.historyBytes());
    }

    @Override
    public void members(Members result) {
        line(
                object().raw("header", membersHeader(result.header()))
                        .list("members", result.members(), this::member));
    }

    @Override
    public void memberAdded(String name, List<String> urls, Members.Added result) {
        Members all = result.all();
        line(
                object().raw("header", membersHeader(all.header()))
                        .raw("member", member(result.member()))
                        .list("members", all.members(), this::member));
    }

    @Override
    public void memberChanged(String how, long id, Members result) {
        members(result);
    }

    private JsonObjectWriter membersHeader(Header header) {
        if (!hex) {
            return header(header);
        }
        return object().raw("cluster_id", hexadecimal(header.clusterId()))
                .raw("member_id", hexadecimal(header.memberId()))
                .number("revision", header.revision())
                .unsigned("raft_term", header.term());
    }

    private JsonObjectWriter member(Members.Member member) {
        return (hex
                        ? object().raw("ID", hexadecimal(member.id()))
                        : object().unsigned("ID", member.id()))
                .string("name", member.name())
                .list("peerURLs", member.peerUrls(), JsonObjectWriter::quote)
                .list("clientURLs", member.clientUrls(), JsonObjectWriter::quote)
                .bool("isLearner", member.learner());
    }

    private static String hexadecimal(long id) {
        return '"' + Long.toHexString(id) + '"';
    }

    @Override
    public void endpointStatuses(List<EndpointStatus> results) {
        line(array(results, JsonPrinter::status));
    }

    private static JsonObjectWriter status(EndpointStatus result) {
        VersionedStatus versioned = result.versioned();
        MemberStatus status = result.status();
        JsonObjectWriter json =
                response(status.header())
                        .string("version", status.version())
                        .number("dbSize", status.dbSize())
                        .unsigned("leader", status.leader())
                        .unsigned("raftIndex", status.raftIndex())
                        .unsigned("raftTerm", status.raftTerm())
                        .unsigned("raftAppliedIndex", status.raftAppliedIndex())
                        .list("errors", status.errors(), JsonObjectWriter::quote)
                        .number("dbSizeInUse", status.dbSizeInUse())
                        .bool("isLearner", status.learner())
                        .string("storageVersion", status.storageVersion())
                        .number("dbSizeQuota", status.dbSizeQuota());
        if (status.downgradeInfo()) {
            json.raw(
                    "downgradeInfo",
                    object().bool("enabled", status.downgradeEnabled())
                            .string("targetVersion", status.downgradeTargetVersion()));
        }
        json.string("jangadaVersion", versioned.jangadaVersion())
                .number("jangadaClusterVersion", versioned.clusterVersion())
                .number("jangadaMaxClusterVersion", versioned.maxClusterVersion());
        if (versioned.historyId() != 0) {
            json.string("jangadaHistory", "%016x".formatted(versioned.historyId()));
        }
        return object().raw("Endpoint", endpoint(result.endpoint())).raw("Status", json);
    }

    @Override
    public void endpointHealths(List<EndpointHealth> results) {
        line(array(results, JsonPrinter::health));
    }

    private static JsonObjectWriter health(EndpointHealth health) {
        String error = health.error();
        return object().raw("endpoint", endpoint(health.endpoint()))
                .raw("health", error == null)
                .string("took", ByteText.decode(ByteText.formatDuration(health.tookNanos())))
                .string("error", error == null ? "" : ByteText.decode(error));
    }

    @Override
    public void alarms(Maintenance.Alarms result) {
        line(response(result.header()).list("alarms", result.alarms(), JsonPrinter::alarm));
    }

    private static JsonObjectWriter alarm(Maintenance.Alarm alarm) {
        return object().unsigned("memberID", alarm.memberId())
                .number("alarm", AlarmType.valueOf(alarm.name()).getNumber());
    }

    @Override
    public void downgrade(String action, Maintenance.ClusterVersion result) {
        line(response(result.header()).string("version", result.version()));
    }

    @Override
    public void endpointHashes(List<EndpointHash> results) {
        line(array(results, JsonPrinter::hashKv));
    }

    private static JsonObjectWriter hashKv(EndpointHash result) {
        Maintenance.Sum sum = result.hash();
        JsonObjectWriter inner =
                response(sum.header())
                        .number("hash", sum.value())
                        .number("compact_revision", sum.compactRevision())
                        .number("hash_revision", sum.revision());
        return object().raw("Endpoint", endpoint(result.endpoint())).raw("HashKV", inner);
    }

    private static String endpoint(String text) {
        return JsonObjectWriter.quote(ByteText.decode(text));
    }

    private void line(Object json) {
        console.out(json + "\n");
    }
}
