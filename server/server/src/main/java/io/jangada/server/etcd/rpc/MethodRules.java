package io.jangada.server.etcd.rpc;

import io.grpc.MethodDescriptor;

import java.util.Set;

/**
 * What {@link CallChecks} require of one method's calls. It is computed once, from the method's
 * name.
 *
 * @param isHealth whether a member in strict mode serves it to anyone
 * @param isAlwaysServed whether a member serves it in every state
 * @param isServedByLearner a unary read must also be serializable, which its service checks. A
 *     learner serves every stream, because etcd's Go client would not take that to a voter
 * @param isOpen whether it is served even with an invalid token, as in etcd. A watch stream rejects
 *     each create request instead
 * @param showsStatus whether it needs a login although it needs no role
 * @param isRootOnly whether only root may call it while authentication is enabled
 * @param isAdministrative whether it waits at the {@link AdminBarrier}
 * @param waitsForEvents whether a call can last indefinitely
 * @param refusesSession whether it has an effect but is not one command of the state machine. Raft
 *     itself changes the membership and the leader, and a lock takes several commands
 */
record MethodRules(
        String name,
        boolean isUnary,
        boolean takesStream,
        boolean isHealth,
        boolean isAlwaysServed,
        boolean isServedByLearner,
        boolean isOpen,
        boolean showsStatus,
        boolean isRootOnly,
        boolean isAdministrative,
        boolean waitsForEvents,
        boolean refusesSession) {
    static final String SESSION_CHECK = "jangadapb.Session/Check";

    private static final String CLUSTER = "etcdserverpb.Cluster/";
    private static final String MAINTENANCE = "etcdserverpb.Maintenance/";
    private static final String STATUS = MAINTENANCE + "Status";
    private static final String ALARM = MAINTENANCE + "Alarm";
    static final String MEMBER_LIST = CLUSTER + "MemberList";
    private static final String TOP = "jangadapb.Activity/Top";

    private static final Set<String> CLUSTER_CHANGES =
            Set.of(
                    CLUSTER + "MemberAdd",
                    CLUSTER + "MemberRemove",
                    CLUSTER + "MemberUpdate",
                    CLUSTER + "MemberPromote",
                    "jangadapb.Admin/MemberReadmit",
                    "jangadapb.Standby/Promote",
                    "jangadapb.Standby/Switchover",
                    "jangadapb.Standby/Cancel",
                    "jangadapb.Standby/Rejoin",
                    "jangadapb.Standby/Fence",
                    "jangadapb.Standby/Probe",
                    MAINTENANCE + "MoveLeader",
                    MAINTENANCE + "Downgrade");
    private static final Set<String> ROOT_MAINTENANCE =
            Set.of(
                    TOP,
                    "jangadapb.Admin/BackupNow",
                    "jangadapb.Standby/Status",
                    "jangadapb.Standby/Verify",
                    MAINTENANCE + "Defragment",
                    MAINTENANCE + "Hash",
                    MAINTENANCE + "HashKV",
                    LocalFallback.BACKUP);
    private static final Set<String> USER_ADMINISTRATION =
            Set.of(
                    "etcdserverpb.KV/Compact",
                    ALARM,
                    "jangadapb.Session/Open",
                    "jangadapb.Session/Close");
    private static final Set<String> LEARNER_READS =
            Set.of(
                    "etcdserverpb.KV/Range",
                    "jangadapb.Keys/List",
                    "jangadapb.Keys/Usage",
                    TOP,
                    LocalFallback.LOGIN);
    private static final Set<String> OPEN =
            Set.of(LocalFallback.LOGIN, MEMBER_LIST, STATUS, ClientSteering.WATCH, SESSION_CHECK);
    private static final Set<String> STATUS_READS = Set.of(MEMBER_LIST, ALARM, STATUS);
    private static final Set<String> LOCKS =
            Set.of("v3lockpb.Lock/Lock", "v3electionpb.Election/Campaign");
    private static final Set<String> EVENT_STREAMS =
            Set.of(
                    ClientSteering.WATCH,
                    ClientSteering.KEEP_ALIVE,
                    "v3electionpb.Election/Observe");

    static MethodRules of(MethodDescriptor<?, ?> method) {
        String name = method.getFullMethodName();
        boolean health = name.startsWith("grpc.health.v1.Health/");
        // gRPC's health and reflection read no replicated state.
        boolean always =
                name.equals(STATUS) || name.equals(SESSION_CHECK) || name.startsWith("grpc.");
        boolean rootOnly = CLUSTER_CHANGES.contains(name) || ROOT_MAINTENANCE.contains(name);
        boolean auth = name.startsWith("etcdserverpb.Auth/") && !name.equals(LocalFallback.LOGIN);
        boolean unary = method.getType() == MethodDescriptor.MethodType.UNARY;
        return new MethodRules(
                name,
                /* isUnary= */ unary,
                /* takesStream= */ !method.getType().clientSendsOneMessage(),
                /* isHealth= */ health,
                /* isAlwaysServed= */ always,
                /* isServedByLearner= */ always || !unary || LEARNER_READS.contains(name),
                /* isOpen= */ health || OPEN.contains(name),
                /* showsStatus= */ STATUS_READS.contains(name),
                /* isRootOnly= */ rootOnly,
                /* isAdministrative= */ rootOnly || auth || USER_ADMINISTRATION.contains(name),
                /* waitsForEvents= */ LOCKS.contains(name) || EVENT_STREAMS.contains(name),
                /* refusesSession= */ LOCKS.contains(name) || CLUSTER_CHANGES.contains(name));
    }

    /** Returns these rules for a call that gets its response without a login. */
    MethodRules withoutLogin() {
        return new MethodRules(
                name,
                isUnary,
                takesStream,
                isHealth,
                isAlwaysServed,
                isServedByLearner,
                isOpen,
                /* showsStatus= */ false,
                isRootOnly,
                isAdministrative,
                waitsForEvents,
                refusesSession);
    }

    /** Returns whether {@link OpenCallMonitor} watches a call. */
    boolean isMonitored() {
        return (!isUnary || waitsForEvents) && !isAlwaysServed;
    }
}
