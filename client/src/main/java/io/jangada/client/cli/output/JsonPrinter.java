package io.jangada.client.cli.output;

import io.jangada.api.etcdserverpb.AlarmType;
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

import java.util.List;

/** Prints results for {@code --write-out=json}: one JSON document per result, on one line. */
record JsonPrinter(CommandConsole console, boolean hex) implements ResultPrinter {

    @Override
    public void put(Result.Put result) {
        line(json(result));
    }

    @Override
    public void get(Result.Get result) {
        line(json(result));
    }

    @Override
    public void delete(Result.Delete result) {
        line(json(result));
    }

    @Override
    public void txn(Result.Txn result) {
        line(json(result));
    }

    private static String json(Result result) {
        return JsonObjectWriter.object(json -> {
            json.raw("header", header(result.header()));
            switch (result) {
                case Result.Put put ->
                        put.previous().ifPresent(kv -> json.raw("prev_kv", keyValue(kv)));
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
                case Result.Compact ignored -> {}
            }
        });
    }

    private static String responseOp(Result result) {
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
        String response = JsonObjectWriter.object(json -> json.raw(name, json(result)));
        return JsonObjectWriter.object(json -> json.raw("Response", response));
    }

    private static String keyValue(KeyValue kv) {
        return JsonObjectWriter.object(json ->
                json.bytes("key", kv.key())
                        .number("create_revision", kv.createRevision())
                        .number("mod_revision", kv.modRevision())
                        .number("version", kv.version())
                        .bytes("value", kv.value())
                        .number("lease", kv.lease()));
    }

    private static String header(Header header) {
        return JsonObjectWriter.object(json -> writeHeaderFields(json, header));
    }

    /** Writes the header fields into {@code json}. Lease responses have them at the top level. */
    private static JsonObjectWriter writeHeaderFields(JsonObjectWriter json, Header header) {
        return json.unsigned("cluster_id", header.clusterId())
                .unsigned("member_id", header.memberId())
                .number("revision", header.revision())
                .unsigned("raft_term", header.term());
    }

    @Override
    public void leaseGranted(Lease result) {
        line(
                JsonObjectWriter.object(
                        json -> lease(json, result).raw("Error", JsonObjectWriter.quote(""))));
    }

    @Override
    public void leaseRenewed(Lease result) {
        line(JsonObjectWriter.object(json -> lease(json, result)));
    }

    private static JsonObjectWriter lease(JsonObjectWriter json, Lease lease) {
        return writeHeaderFields(json, lease.header())
                .raw("ID", Long.toString(lease.id()))
                .raw("TTL", Long.toString(lease.ttl()));
    }

    @Override
    public void leaseRevoked(long id, Header result) {
        line(JsonObjectWriter.object(json -> json.raw("header", header(result))));
    }

    @Override
    public void leaseTimeToLive(Lease.Left result, boolean keys) {
        String attached =
                result.keys().isEmpty()
                        ? "null"
                        : JsonObjectWriter.array(result.keys(), JsonObjectWriter::base64);
        line(
                JsonObjectWriter.object(json ->
                        writeHeaderFields(json, result.header())
                                .raw("id", Long.toString(result.id()))
                                .raw("ttl", Long.toString(result.ttl()))
                                .raw("granted-ttl", Long.toString(result.grantedTtl()))
                                .raw("keys", attached)));
    }

    @Override
    public void leases(Lease.All result) {
        String ids =
                JsonObjectWriter.array(
                        result.ids(),
                        id -> JsonObjectWriter.object(json -> json.raw("id", Long.toString(id))));
        line(
                JsonObjectWriter.object(
                        json -> writeHeaderFields(json, result.header()).raw("leases", ids)));
    }

    @Override
    public void events(Watch.Events result) {
        line(
                JsonObjectWriter.object(json ->
                        json.raw("Header", header(result.header()))
                                .raw(
                                        "Events",
                                        JsonObjectWriter.array(result.events(), JsonPrinter::event))
                                .raw("CompactRevision", "0")
                                .raw("Canceled", "false")
                                .raw("Created", "false")));
    }

    private static String event(Watch.Event event) {
        return JsonObjectWriter.object(json -> {
            json.number("type", event.kind() == Watch.Kind.DELETE ? 1 : 0)
                    .raw("kv", keyValue(event.kv()));
            event.previous().ifPresent(kv -> json.raw("prev_kv", keyValue(kv)));
        });
    }

    @Override
    public void authStatus(Users.Status result) {
        line(
                JsonObjectWriter.object(json ->
                        json.raw("header", header(result.header()))
                                .bool("enabled", result.enabled())
                                .unsigned("authRevision", result.revision())));
    }

    @Override
    public void authChanged(String sentence, Header result) {
        line(JsonObjectWriter.object(json -> json.raw("header", header(result))));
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
        line(
                JsonObjectWriter.object(json ->
                        json.raw("header", header(result.header()))
                                .list(field, result.names(), JsonObjectWriter::quote)));
    }

    @Override
    public void role(String name, Users.Role result) {
        line(
                JsonObjectWriter.object(json ->
                        json.raw("header", header(result.header()))
                                .list("perm", result.permissions(), JsonPrinter::permission)));
    }

    private static int number(Permission.Type type) {
        return switch (type) {
            case READ -> 0;
            case WRITE -> 1;
            case READWRITE -> 2;
        };
    }

    private static String permission(Permission permission) {
        return JsonObjectWriter.object(json ->
                json.number("permType", number(permission.type()))
                        .bytes("key", permission.range().key())
                        .bytes("range_end", permission.range().end()));
    }

    @Override
    public void members(Members result) {
        line(
                JsonObjectWriter.object(json ->
                        json.raw("header", membersHeader(result.header()))
                                .list("members", result.members(), this::member)));
    }

    @Override
    public void memberAdded(String name, List<String> urls, Members.Added result) {
        Members all = result.all();
        line(
                JsonObjectWriter.object(json ->
                        json.raw("header", membersHeader(all.header()))
                                .raw("member", member(result.member()))
                                .list("members", all.members(), this::member)));
    }

    @Override
    public void memberChanged(String how, long id, Members result) {
        members(result);
    }

    private String membersHeader(Header header) {
        if (!hex) {
            return header(header);
        }
        return JsonObjectWriter.object(json ->
                json.raw("cluster_id", hexadecimal(header.clusterId()))
                        .raw("member_id", hexadecimal(header.memberId()))
                        .number("revision", header.revision())
                        .unsigned("raft_term", header.term()));
    }

    private String member(Members.Member member) {
        return JsonObjectWriter.object(json ->
                (hex ? json.raw("ID", hexadecimal(member.id())) : json.unsigned("ID", member.id()))
                        .string("name", member.name())
                        .list("peerURLs", member.peerUrls(), JsonObjectWriter::quote)
                        .list("clientURLs", member.clientUrls(), JsonObjectWriter::quote)
                        .bool("isLearner", member.learner()));
    }

    private static String hexadecimal(long id) {
        return '"' + Long.toHexString(id) + '"';
    }

    @Override
    public void endpointStatuses(List<EndpointStatus> results) {
        line(
                JsonObjectWriter.array(
                        results,
                        result ->
                                JsonObjectWriter.object(json ->
                                        json.raw("Endpoint", endpoint(result.endpoint()))
                                                .raw("Status", status(result.versioned())))));
    }

    private static String status(VersionedStatus versioned) {
        MemberStatus status = versioned.status();
        return JsonObjectWriter.object(json -> {
            json.raw("header", header(status.header()))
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
                        JsonObjectWriter.object(info ->
                                info.bool("enabled", status.downgradeEnabled())
                                        .string("targetVersion", status.downgradeTargetVersion())));
            }
            json.string("jangadaVersion", versioned.jangadaVersion())
                    .number("jangadaClusterVersion", versioned.clusterVersion())
                    .number("jangadaMaxClusterVersion", versioned.maxClusterVersion());
        });
    }

    @Override
    public void endpointHealths(List<EndpointHealth> results) {
        line(JsonObjectWriter.array(results, JsonPrinter::health));
    }

    private static String health(EndpointHealth health) {
        String error = health.error();
        return JsonObjectWriter.object(json -> {
            json.raw("endpoint", endpoint(health.endpoint()))
                    .raw("health", Boolean.toString(error == null))
                    .string("took", ByteText.decode(ByteText.formatDuration(health.tookNanos())));
            if (error != null) {
                json.string("error", ByteText.decode(error));
            }
        });
    }

    @Override
    public void alarms(Maintenance.Alarms result) {
        line(
                JsonObjectWriter.object(json ->
                        json.raw("header", header(result.header()))
                                .list("alarms", result.alarms(), JsonPrinter::alarm)));
    }

    private static String alarm(Maintenance.Alarm alarm) {
        return JsonObjectWriter.object(json ->
                json.unsigned("memberID", alarm.memberId())
                        .number("alarm", AlarmType.valueOf(alarm.name()).getNumber()));
    }

    @Override
    public void downgrade(String action, Maintenance.ClusterVersion result) {
        line(
                JsonObjectWriter.object(json ->
                        json.raw("header", header(result.header()))
                                .string("version", result.version())));
    }

    @Override
    public void endpointHashes(List<EndpointHash> results) {
        line(JsonObjectWriter.array(results, JsonPrinter::hashKv));
    }

    private static String hashKv(EndpointHash result) {
        Maintenance.Sum sum = result.hash();
        String inner =
                JsonObjectWriter.object(json ->
                        json.raw("header", header(sum.header()))
                                .number("hash", sum.value())
                                .number("compact_revision", sum.compactRevision())
                                .number("hash_revision", sum.revision()));
        return JsonObjectWriter.object(
                json -> json.raw("Endpoint", endpoint(result.endpoint())).raw("HashKV", inner));
    }

    private static String endpoint(String text) {
        return JsonObjectWriter.quote(ByteText.decode(text));
    }

    private void line(String json) {
        console.out(json + "\n");
    }
}
