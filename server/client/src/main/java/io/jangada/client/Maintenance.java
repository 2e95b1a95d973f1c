package io.jangada.client;

import static io.jangada.client.UnaryRpc.idempotent;
import static io.jangada.client.UnaryRpc.once;

import io.jangada.api.etcdserverpb.AlarmRequest;
import io.jangada.api.etcdserverpb.AlarmRequest.AlarmAction;
import io.jangada.api.etcdserverpb.AlarmType;
import io.jangada.api.etcdserverpb.DefragmentRequest;
import io.jangada.api.etcdserverpb.DowngradeRequest;
import io.jangada.api.etcdserverpb.DowngradeRequest.DowngradeAction;
import io.jangada.api.etcdserverpb.HashKVRequest;
import io.jangada.api.etcdserverpb.MaintenanceGrpc;
import io.jangada.client.Result.Header;

import java.util.ArrayList;
import java.util.List;

/**
 * Maintenance operations on a cluster: alarms, defragmentation, hashes and downgrades. Obtain it
 * from {@link Client#maintenance}.
 *
 * <p>Methods block and throw {@link CallException} on failure. Endpoints must be spelled exactly as
 * they were given to the builder.
 */
public final class Maintenance {
    private final Client client;

    Maintenance(Client client) {
        this.client = client;
    }

    /** An alarm raised by a member, such as {@code NOSPACE}. */
    public record Alarm(long memberId, String name) {}

    /** A list of alarms, as reported by one member. */
    public record Alarms(Header header, List<Alarm> alarms) {
        public Alarms {
            alarms = List.copyOf(alarms);
        }
    }

    /**
     * A hash of one member's key history: the result of etcd's HashKV call.
     *
     * @param value the unsigned 32-bit hash
     * @param compactRevision history before this revision is not included
     * @param revision the last revision included; 0 if the server does not report it
     */
    public record Sum(Header header, long value, long compactRevision, long revision) {}

    /** A downgrade action: check that a downgrade is possible, start it, or cancel it. */
    public enum Downgrade {
        VALIDATE,
        ENABLE,
        CANCEL
    }

    /** The version of the cluster, such as {@code 3.6}. */
    public record ClusterVersion(Header header, String version) {}

    /** Lists the active alarms. */
    public Alarms alarms() {
        return Client.await(client.async().alarms());
    }

    /** Clears all active alarms and returns those that it cleared. */
    public Alarms disarm() {
        Alarms active = alarms();
        Header header = active.header();
        List<Alarm> cleared = new ArrayList<>();
        for (Alarm alarm : active.alarms()) {
            AlarmRequest request =
                    AlarmRequest.newBuilder()
                            .setAction(AlarmAction.DEACTIVATE)
                            .setMemberID(alarm.memberId())
                            .setAlarm(AlarmType.valueOf(alarm.name()))
                            .build();
            Alarms response =
                    client.call(
                            idempotent(MaintenanceGrpc.getAlarmMethod()),
                            request,
                            ProtoMapper::fromProto);
            header = response.header();
            cleared.addAll(response.alarms());
        }
        return new Alarms(header, cleared);
    }

    /**
     * Defragments one member to release unused space. An etcd member serves no requests meanwhile.
     */
    public void defragment(String endpoint) {
        DefragmentRequest request = DefragmentRequest.getDefaultInstance();
        client.pinnedTo(endpoint)
                .call(once(MaintenanceGrpc.getDefragmentMethod()), request, ignored -> true);
    }

    /**
     * Hashes the key history of one member. Members with the same history return the same hash.
     *
     * @param revision the last revision to include; 0 for the latest
     */
    public Sum hashKv(String endpoint, long revision) {
        HashKVRequest request = HashKVRequest.newBuilder().setRevision(revision).build();
        return client.pinnedTo(endpoint)
                .call(
                        idempotent(MaintenanceGrpc.getHashKVMethod()),
                        request,
                        ProtoMapper::fromProto);
    }

    /**
     * Prepares a cluster of etcd 3.6 or later for a downgrade. Jangada rejects the request, because
     * it cannot read data written by a newer version.
     *
     * @param target a version such as {@code 3.5}; empty for {@link Downgrade#CANCEL}
     */
    public ClusterVersion downgrade(Downgrade action, String target) {
        DowngradeRequest request =
                DowngradeRequest.newBuilder()
                        .setAction(DowngradeAction.valueOf(action.name()))
                        .setVersion(target)
                        .build();
        return client.call(
                once(MaintenanceGrpc.getDowngradeMethod()), request, ProtoMapper::fromProto);
    }
}
