package io.jangada.server.etcd.maintenance;

import io.grpc.stub.StreamObserver;
import io.jangada.api.etcdserverpb.AlarmRequest;
import io.jangada.api.etcdserverpb.AlarmResponse;
import io.jangada.api.etcdserverpb.AlarmType;
import io.jangada.database.consistency.ConsistencyChecker;
import io.jangada.frontend.call.CallContext;
import io.jangada.kv.Disarm;
import io.jangada.kv.Result;
import io.jangada.kv.auth.Caller;
import io.jangada.node.Outcome;
import io.jangada.node.Reason;
import io.jangada.raft.ServerId;
import io.jangada.server.etcd.rpc.RequestExecutor;
import io.jangada.server.etcd.state.EtcdError;
import io.jangada.server.etcd.state.Replica;

import java.util.concurrent.Executor;

/** Lists and disarms the alarms NOSPACE and CORRUPT. */
record Alarms(RequestExecutor executor, Replica replica) {
    void list(AlarmType type, StreamObserver<AlarmResponse> out) {
        boolean full = type != AlarmType.CORRUPT && replica.isFull();
        AlarmResponse.Builder alarms = noSpace(full, replica.self().value());
        if (type != AlarmType.NOSPACE) {
            alarms.mergeFrom(corrupt(0));
        }
        executor.respond(out, alarms.build());
    }

    /**
     * Responds with the alarms that it has cleared. The log command clears NOSPACE unconditionally,
     * so it is proposed only for a request that names that alarm. A request that names no alarm
     * changes nothing and returns none, as in etcd.
     */
    void disarm(AlarmRequest request, StreamObserver<AlarmResponse> out) {
        long member = request.getMemberID();
        if (namesNoSpace(request)) {
            long owner = member == 0 ? replica.self().value() : member;
            executor.propose(new Disarm(), out, noSpace(replica.isFull(), owner).build());
            return;
        }
        Caller caller = CallContext.current().caller();
        executor.afterRead(
                out,
                () -> {
                    EtcdError.throwIfRefused(executor.guard().checkRoot(caller));
                    AlarmResponse raised = corrupt(member);
                    if (request.getAlarm() == AlarmType.CORRUPT && raised.getAlarmsCount() > 0) {
                        disarmCorrupt(member, raised, out);
                    } else {
                        executor.respond(out, AlarmResponse.getDefaultInstance());
                    }
                });
    }

    private void disarmCorrupt(
            long member, AlarmResponse cleared, StreamObserver<AlarmResponse> out) {
        Executor loop = CallContext.current();
        replica.proposeEncoded(
                ConsistencyChecker.disarmCommand(member),
                outcome ->
                        loop.execute(() -> {
                            switch (outcome) {
                                case Outcome.Applied<Result> _ -> executor.respond(out, cleared);
                                case Outcome.Refused<Result>(Reason reason) ->
                                        out.onError(EtcdError.of(reason).exception());
                            }
                        }));
    }

    /** Each member reports the one replicated alarm under its own ID; ID 0 means all members. */
    private boolean namesNoSpace(AlarmRequest request) {
        boolean noSpace = request.getAlarm() == AlarmType.NOSPACE;
        if (request.getMemberID() == 0) {
            return noSpace || request.getAlarm() == AlarmType.NONE;
        }
        return noSpace && replica.memberView().entry(new ServerId(request.getMemberID())) != null;
    }

    private static AlarmResponse.Builder noSpace(boolean raised, long member) {
        AlarmResponse.Builder alarms = AlarmResponse.newBuilder();
        if (raised) {
            alarms.addAlarmsBuilder().setMemberID(member).setAlarm(AlarmType.NOSPACE);
        }
        return alarms;
    }

    /** Returns the known alarm of {@code member}, or those of all members for 0. */
    private AlarmResponse corrupt(long member) {
        AlarmResponse.Builder alarms = AlarmResponse.newBuilder();
        for (ServerId each : replica.corruptMembers()) {
            if (member == 0 || member == each.value()) {
                alarms.addAlarmsBuilder().setMemberID(each.value()).setAlarm(AlarmType.CORRUPT);
            }
        }
        return alarms.build();
    }
}
