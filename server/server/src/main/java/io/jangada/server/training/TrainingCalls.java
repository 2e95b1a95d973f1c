package io.jangada.server.training;

import com.google.protobuf.TextFormat;

import io.jangada.api.etcdserverpb.ClusterGrpc;
import io.jangada.api.etcdserverpb.KVGrpc;
import io.jangada.api.etcdserverpb.LeaseGrpc;
import io.jangada.api.etcdserverpb.MaintenanceGrpc;
import io.jangada.api.etcdserverpb.WatchGrpc;
import io.jangada.api.health.HealthGrpc;
import io.jangada.api.internal.SessionMetadata;
import io.jangada.api.jangadapb.KeysGrpc;
import io.jangada.api.jangadapb.SessionGrpc;
import io.jangada.api.v3electionpb.ElectionGrpc;
import io.jangada.api.v3lockpb.LockGrpc;

import java.util.List;
import java.util.function.IntConsumer;

/**
 * The client in the {@link Training} run that makes an application's less frequent calls, one kind
 * in each step. Without them, the first such call would discard code that was compiled for puts.
 */
final class TrainingCalls implements IntConsumer {
    private static final int KEYS = 50;
    private static final String VALUE = "value: '" + "v".repeat(100) + "' ";
    private static final String STREAMED_VALUE = "value: '" + "v".repeat(1 << 20) + "' ";
    private static final String TTL = "TTL: 60";

    private final TrainingChannel member;
    private final String prefix;
    private final String allKeys;
    private final List<Runnable> kinds =
            List.of(
                    this::writeAndRead,
                    this::scan,
                    this::watch,
                    this::lease,
                    this::lock,
                    this::elect,
                    this::writeInSession,
                    this::monitor,
                    this::putAndGetLargeValue,
                    this::delete);

    /** Gives a repeated step a lock and an election of its own. */
    private int attempts;

    TrainingCalls(String prefix, TrainingChannel member) {
        this.member = member;
        this.prefix = prefix;
        this.allKeys = "key: '%s' range_end: '%1$s~' ".formatted(prefix);
    }

    @Override
    public void accept(int step) {
        attempts++;
        kinds.get(step % kinds.size()).run();
    }

    private void writeAndRead() {
        var puts = new StringBuilder("compare { target: VERSION " + key(KEYS) + "}");
        var gets = new StringBuilder("compare { target: VALUE result: NOT_EQUAL value: 'other' ");
        gets.append(key(0) + "}");
        for (int i = 0; i < KEYS; i++) {
            puts.append("success { request_put { " + key(i) + VALUE + "} }");
            gets.append("success { request_range { " + key(i) + "} }");
        }
        member.call(KVGrpc.getTxnMethod(), puts.toString());
        member.call(KVGrpc.getTxnMethod(), gets.toString());
    }

    private void scan() {
        member.call(
                KVGrpc.getRangeMethod(),
                allKeys + "sort_target: MOD sort_order: DESCEND limit: 10");
        member.call(KVGrpc.getRangeMethod(), allKeys + "min_mod_revision: 2");
        member.call(KVGrpc.getRangeMethod(), allKeys + "keys_only: true");
        member.stream(KVGrpc.getRangeStreamMethod(), allKeys).forEachRemaining(_ -> {});
        member.call(KeysGrpc.getListMethod(), "prefix: '" + prefix + "'");
        member.call(KeysGrpc.getUsageMethod(), "prefix: '" + prefix + "'");
    }

    /** Half of the watchers start in the past. */
    private void watch() {
        long revision = put(key(0) + VALUE);
        var method = WatchGrpc.getWatchMethod();
        var stream = member.open(method, "create_request { " + key(0) + "}");
        try {
            for (int i = 1; i < KEYS / 2; i++) {
                String create =
                        "create_request { %s start_revision: %d }"
                                .formatted(key(0), i % 2 * revision);
                stream.sendMessage(TrainingChannel.parse(method, create));
            }
            put(key(0) + VALUE);
            stream.sendMessage(TrainingChannel.parse(method, "progress_request {}"));
            stream.sendMessage(TrainingChannel.parse(method, "cancel_request {}"));
            put(key(0) + VALUE);
        } finally {
            stream.cancel("the watches are done", null);
        }
    }

    private void lease() {
        long id = grantLease();
        put(key(1) + VALUE + "lease: " + id);
        var method = LeaseGrpc.getLeaseKeepAliveMethod();
        var renewals = member.open(method, "ID: " + id);
        for (int i = 0; i < KEYS / 10; i++) {
            renewals.sendMessage(TrainingChannel.parse(method, "ID: " + id));
            member.call(LeaseGrpc.getLeaseTimeToLiveMethod(), "ID: " + id + " keys: " + i % 2);
        }
        renewals.halfClose();
        member.call(LeaseGrpc.getLeaseLeasesMethod(), "");
        revokeLease(id);
    }

    private void lock() {
        long lease = grantLease();
        var held = member.call(LockGrpc.getLockMethod(), newName() + "lease: " + lease);
        member.call(LockGrpc.getUnlockMethod(), "key: '" + held.getKey().toStringUtf8() + "'");
        revokeLease(lease);
    }

    private void elect() {
        long lease = grantLease();
        var observer = member.open(ElectionGrpc.getObserveMethod(), newName());
        try {
            observer.halfClose();
            var won = member.call(ElectionGrpc.getCampaignMethod(), newName() + "lease: " + lease);
            String leader = "leader { " + TextFormat.printer().printToString(won.getLeader()) + "}";
            member.call(ElectionGrpc.getProclaimMethod(), leader);
            member.call(ElectionGrpc.getLeaderMethod(), newName());
            member.call(ElectionGrpc.getResignMethod(), leader);
        } finally {
            observer.cancel("the election is over", null);
        }
        revokeLease(lease);
    }

    private void writeInSession() {
        String id = member.call(SessionGrpc.getOpenMethod(), TTL).getID();
        for (int sequence = 1; sequence <= KEYS / 10; sequence++) {
            TrainingChannel inSession =
                    member.withHeader(SessionMetadata.SESSION, id)
                            .withHeader(SessionMetadata.SEQUENCE, Integer.toString(sequence))
                            .withHeader(
                                    SessionMetadata.FIRST_INCOMPLETE, Integer.toString(sequence));
            inSession.call(SessionGrpc.getCheckMethod(), "");
            inSession.call(KVGrpc.getPutMethod(), key(2) + VALUE);
        }
        member.call(SessionGrpc.getCloseMethod(), "ID: '" + id + "'");
    }

    private void monitor() {
        member.call(MaintenanceGrpc.getStatusMethod(), "");
        member.call(MaintenanceGrpc.getAlarmMethod(), "");
        member.call(ClusterGrpc.getMemberListMethod(), "");
        var changes = member.open(HealthGrpc.getWatchMethod(), "");
        try {
            changes.halfClose();
            member.call(HealthGrpc.getCheckMethod(), "");
            member.call(HealthGrpc.getListMethod(), "");
        } finally {
            changes.cancel("the health is known", null);
        }
    }

    private void putAndGetLargeValue() {
        put(key(0) + STREAMED_VALUE);
        member.call(KVGrpc.getRangeMethod(), key(0));
    }

    private void delete() {
        member.call(KVGrpc.getDeleteRangeMethod(), key(2) + "prev_kv: true");
        member.call(KVGrpc.getDeleteRangeMethod(), allKeys);
    }

    private long grantLease() {
        return member.call(LeaseGrpc.getLeaseGrantMethod(), TTL).getID();
    }

    private void revokeLease(long id) {
        member.call(LeaseGrpc.getLeaseRevokeMethod(), "ID: " + id);
    }

    /** Returns the revision. */
    private long put(String request) {
        return member.call(KVGrpc.getPutMethod(), request).getHeader().getRevision();
    }

    private String key(int number) {
        return "key: '" + prefix + "key-" + number + "' ";
    }

    private String newName() {
        return "name: '" + prefix + "name-" + attempts + "' ";
    }
}
