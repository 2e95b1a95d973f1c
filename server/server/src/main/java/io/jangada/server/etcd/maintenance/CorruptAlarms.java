package io.jangada.server.etcd.maintenance;

import io.grpc.stub.StreamObserver;
import io.jangada.api.etcdserverpb.AlarmMember;
import io.jangada.api.etcdserverpb.AlarmResponse;
import io.jangada.api.etcdserverpb.AlarmType;
import io.jangada.database.consistency.ConsistencyChecker;
import io.jangada.frontend.call.CallContext;
import io.jangada.kv.Result;
import io.jangada.kv.auth.Caller;
import io.jangada.node.Outcome;
import io.jangada.node.Reason;
import io.jangada.server.etcd.rpc.RequestExecutor;
import io.jangada.server.etcd.state.EtcdError;
import io.jangada.server.etcd.state.Replica;

import java.util.List;
import java.util.concurrent.Executor;

/** Lists and disarms the members' CORRUPT alarms. */
record CorruptAlarms(RequestExecutor executor, Replica replica) {

    /** Returns the known alarm of {@code member}, or those of all members for 0. */
    List<AlarmMember> list(long member) {
        return replica.corruptMembers().stream()
                .filter(id -> member == 0 || member == id.value())
                .map(id ->
                        AlarmMember.newBuilder()
                                .setMemberID(id.value())
                                .setAlarm(AlarmType.CORRUPT)
                                .build())
                .toList();
    }

    /** Responds with the alarms that it has cleared. */
    void disarm(long member, StreamObserver<AlarmResponse> out) {
        CallContext call = CallContext.current();
        Caller caller = call.caller();
        executor.afterRead(
                out,
                () -> {
                    EtcdError.throwIfRefused(executor.guard().checkRoot(caller));
                    propose(member, call, out);
                });
    }

    private void propose(long member, Executor loop, StreamObserver<AlarmResponse> out) {
        List<AlarmMember> cleared = list(member);
        if (cleared.isEmpty()) {
            respond(List.of(), out);
            return;
        }
        replica.proposeEncoded(
                ConsistencyChecker.disarmCommand(member),
                outcome ->
                        loop.execute(() -> {
                            switch (outcome) {
                                case Outcome.Applied<Result> _ -> respond(cleared, out);
                                case Outcome.Refused<Result>(Reason reason) ->
                                        out.onError(EtcdError.of(reason).exception());
                            }
                        }));
    }

    private void respond(List<AlarmMember> alarms, StreamObserver<AlarmResponse> out) {
        executor.respond(out, AlarmResponse.newBuilder().addAllAlarms(alarms).build());
    }
}
