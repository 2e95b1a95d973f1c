package io.jangada.server.audit;

import io.jangada.api.etcdserverpb.AlarmRequest;
import io.jangada.api.etcdserverpb.RequestOp;
import io.jangada.api.etcdserverpb.TxnRequest;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** What a call does, which decides whether it gets a line when it succeeds. */
enum MethodKind {
    CHANGE,
    ADMIN,
    LOGIN,
    /** Gets a line if reads are audited. */
    READ,
    /** Repeats on a timer, and tells nothing about the data. Only its refusal gets a line. */
    ROUTINE;

    private static final Map<String, MethodKind> BY_METHOD = new HashMap<>();

    static {
        CHANGE.add("etcdserverpb.KV", "Put DeleteRange Txn");
        CHANGE.add("etcdserverpb.Lease", "LeaseGrant LeaseRevoke");
        CHANGE.add("v3lockpb.Lock", "Lock Unlock");
        CHANGE.add("v3electionpb.Election", "Campaign Proclaim Resign");
        CHANGE.add("jangadapb.Session", "Open Close");
        LOGIN.add("etcdserverpb.Auth", "Authenticate");
        READ.add("etcdserverpb.KV", "Range RangeStream");
        READ.add("etcdserverpb.Watch", "Watch");
        READ.add("jangadapb.Activity", "Top");
        READ.add("etcdserverpb.Lease", "LeaseTimeToLive LeaseLeases");
        READ.add("etcdserverpb.Cluster", "MemberList");
        READ.add("etcdserverpb.Auth", "AuthStatus UserGet UserList RoleGet RoleList");
        READ.add("v3electionpb.Election", "Leader Observe");
        READ.add("jangadapb.Keys", "List Usage");
        ROUTINE.add("etcdserverpb.Lease", "LeaseKeepAlive");
        ROUTINE.add("etcdserverpb.Maintenance", "Status");
        ROUTINE.add("jangadapb.Standby", "Status");
        ROUTINE.add("jangadapb.Session", "Check");
        ROUTINE.add("grpc.health.v1.Health", "Check List Watch");
        ROUTINE.add("grpc.reflection.v1.ServerReflection", "ServerReflectionInfo");
        ROUTINE.add("grpc.reflection.v1alpha.ServerReflection", "ServerReflectionInfo");
    }

    private void add(String service, String methods) {
        for (String method : methods.split(" ", -1)) {
            BY_METHOD.put(service + "/" + method, this);
        }
    }

    /** A method that is not listed counts as administration, so that it cannot go unrecorded. */
    static MethodKind of(String method) {
        return BY_METHOD.getOrDefault(method, ADMIN);
    }

    /** Returns the kind of a call of a method of this kind, once its request is known. */
    MethodKind refine(Object request) {
        return switch (request) {
            case TxnRequest txn when !writes(txn) -> READ;
            case AlarmRequest alarm when alarm.getAction() == AlarmRequest.AlarmAction.GET ->
                    ROUTINE;
            default -> this;
        };
    }

    private static boolean writes(TxnRequest txn) {
        return writes(txn.getSuccessList()) || writes(txn.getFailureList());
    }

    private static boolean writes(List<RequestOp> branch) {
        for (RequestOp op : branch) {
            if (op.hasRequestPut()
                    || op.hasRequestDeleteRange()
                    || (op.hasRequestTxn() && writes(op.getRequestTxn()))) {
                return true;
            }
        }
        return false;
    }

    boolean mayHaveEffect() {
        return this != READ && this != ROUTINE;
    }
}
