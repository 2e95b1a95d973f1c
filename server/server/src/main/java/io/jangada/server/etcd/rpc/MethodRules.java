package io.jangada.server.etcd.rpc;

import io.grpc.MethodDescriptor;

import java.util.List;
import java.util.Set;

/** What {@link CallChecks} require of one method's calls. It follows from the method's name. */
public final class MethodRules {
    /** The methods that have rules of their own. */
    public enum Kind {
        WATCH,
        KEEP_ALIVE,
        TIME_TO_LIVE,
        LOGIN,
        BACKUP,
        HASH,
        MEMBER_LIST,
        SESSION_CHECK,
        OTHER
    }

    static final String KEEP_ALIVE = "etcdserverpb.Lease/LeaseKeepAlive";
    private static final String CLUSTER = "etcdserverpb.Cluster/";
    private static final String MAINTENANCE = "etcdserverpb.Maintenance/";
    private static final String STATUS = MAINTENANCE + "Status";
    private static final String ALARM = MAINTENANCE + "Alarm";
    private static final String LEASES = "etcdserverpb.Lease/LeaseLeases";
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
                    MAINTENANCE + "Defragment");
    private static final Set<String> USER_ADMINISTRATION =
            Set.of(
                    "etcdserverpb.KV/Compact",
                    ALARM,
                    "jangadapb.Session/Open",
                    "jangadapb.Session/Close");

    /** The request says whether the read is serializable. */
    private static final Set<String> KEY_READS =
            Set.of("etcdserverpb.KV/Range", "jangadapb.Keys/List", "jangadapb.Keys/Usage");

    private static final Set<String> LOCKS =
            Set.of("v3lockpb.Lock/Lock", "v3electionpb.Election/Campaign");
    private static final List<String> OPERATOR_SERVICES =
            List.of(MAINTENANCE, CLUSTER, "jangadapb.Admin/");
    private static final List<String> CLIENT_SERVICES =
            List.of(
                    "etcdserverpb.KV/",
                    "etcdserverpb.Watch/",
                    "etcdserverpb.Lease/",
                    "v3lockpb.Lock/",
                    "v3electionpb.Election/",
                    "jangadapb.Keys/");
    private static final List<String> STORE_READS =
            List.of(
                    "etcdserverpb.KV/Range",
                    "etcdserverpb.KV/Txn",
                    "etcdserverpb.Watch/",
                    LEASES,
                    MAINTENANCE + "Snapshot",
                    "v3electionpb.Election/",
                    "jangadapb.Keys/");

    final String name;
    final Kind kind;
    final boolean isUnary;
    final boolean takesStream;

    /** A member in strict mode serves it to anyone. */
    final boolean isHealth;

    /** A member serves it in every state. */
    final boolean isAlwaysServed;

    /**
     * A unary read must also be serializable, which its service checks. A learner serves every
     * stream, because etcd's Go client would not take that to a voter.
     */
    final boolean isServedByLearner;

    /**
     * It is served even with an invalid token, as in etcd. A watch stream rejects each create
     * request instead.
     */
    final boolean isOpen;

    /** It needs a login although it needs no role. */
    final boolean showsStatus;

    /** Only root may call it while authentication is enabled. */
    final boolean isRootOnly;

    /** Its token and its rights are checked after a linearizable read. */
    final boolean isAdministrative;

    /** A call can last indefinitely. */
    final boolean waitsForEvents;

    /** {@link OpenCallMonitor} watches its calls. */
    final boolean isMonitored;

    /**
     * It has an effect but is not one command of the state machine. Raft itself changes the
     * membership and the leader, and a lock takes several commands.
     */
    final boolean refusesSession;

    /** It needs no leader, whatever its request. */
    final boolean isLocal;

    /** The first request tells whether it needs a leader. */
    final boolean isDecidedByRequest;

    /** An operator needs it to resolve the CORRUPT alarm. */
    final boolean resolvesAlarm;

    /** A standby cannot serve it before it has a copy of its source. */
    final boolean readsStore;

    /** A short call of an application, which no check but those of its service concerns. */
    final boolean isOrdinary;

    /**
     * @param needsLogin false for a call that gets the status without a login
     */
    MethodRules(MethodDescriptor<?, ?> method, boolean needsLogin) {
        name = method.getFullMethodName();
        kind = kindOf(name);
        isUnary = method.getType() == MethodDescriptor.MethodType.UNARY;
        takesStream = !method.getType().clientSendsOneMessage();
        isHealth = name.startsWith("grpc.health.v1.Health/");
        // gRPC's health and reflection read no replicated state.
        isAlwaysServed =
                name.equals(STATUS) || kind == Kind.SESSION_CHECK || name.startsWith("grpc.");
        isServedByLearner =
                isAlwaysServed
                        || !isUnary
                        || KEY_READS.contains(name)
                        || name.equals(TOP)
                        || kind == Kind.LOGIN;
        isOpen =
                isHealth
                        || name.equals(STATUS)
                        || Set.of(Kind.LOGIN, Kind.MEMBER_LIST, Kind.WATCH, Kind.SESSION_CHECK)
                                .contains(kind);
        showsStatus =
                needsLogin
                        && (kind == Kind.MEMBER_LIST || name.equals(ALARM) || name.equals(STATUS));
        isRootOnly =
                CLUSTER_CHANGES.contains(name)
                        || ROOT_MAINTENANCE.contains(name)
                        || isBackupOrHash();
        isAdministrative =
                isRootOnly
                        || USER_ADMINISTRATION.contains(name)
                        || (name.startsWith("etcdserverpb.Auth/") && kind != Kind.LOGIN);
        waitsForEvents =
                LOCKS.contains(name)
                        || kind == Kind.WATCH
                        || kind == Kind.KEEP_ALIVE
                        || name.equals("v3electionpb.Election/Observe");
        isMonitored = (!isUnary || waitsForEvents) && !isAlwaysServed;
        refusesSession = LOCKS.contains(name) || CLUSTER_CHANGES.contains(name);
        isLocal = name.equals(LEASES) || name.equals(TOP) || kind == Kind.LOGIN || isBackupOrHash();
        isDecidedByRequest =
                KEY_READS.contains(name)
                        || name.equals("etcdserverpb.KV/RangeStream")
                        || name.equals("etcdserverpb.KV/Txn")
                        || kind == Kind.MEMBER_LIST
                        || kind == Kind.WATCH;
        resolvesAlarm =
                kind == Kind.LOGIN
                        || (kind != Kind.BACKUP
                                && OPERATOR_SERVICES.stream().anyMatch(name::startsWith));
        readsStore = STORE_READS.stream().anyMatch(name::startsWith);
        isOrdinary = isForApplications(name) && !isMonitored && !isAdministrative;
    }

    static MethodRules of(MethodDescriptor<?, ?> method) {
        return new MethodRules(method, /* needsLogin= */ true);
    }

    private static Kind kindOf(String name) {
        return switch (name) {
            case "etcdserverpb.Watch/Watch" -> Kind.WATCH;
            case KEEP_ALIVE -> Kind.KEEP_ALIVE;
            case "etcdserverpb.Lease/LeaseTimeToLive" -> Kind.TIME_TO_LIVE;
            case "etcdserverpb.Auth/Authenticate" -> Kind.LOGIN;
            case MAINTENANCE + "Snapshot" -> Kind.BACKUP;
            case MAINTENANCE + "Hash", MAINTENANCE + "HashKV" -> Kind.HASH;
            case CLUSTER + "MemberList" -> Kind.MEMBER_LIST;
            case "jangadapb.Session/Check" -> Kind.SESSION_CHECK;
            default -> Kind.OTHER;
        };
    }

    /** Whether the method is about keys and leases, and not for an operator. */
    static boolean isForApplications(String name) {
        return CLIENT_SERVICES.stream().anyMatch(name::startsWith);
    }

    boolean isBackupOrHash() {
        return kind == Kind.BACKUP || kind == Kind.HASH;
    }
}
