package io.jangada.frontend.gateway;

import org.jspecify.annotations.Nullable;

import java.util.HashMap;
import java.util.Map;

/** Maps the URL paths of etcd's gateway to gRPC method names. */
final class GatewayPaths {
    private static final String KV = "etcdserverpb.KV/";
    private static final String LEASE = "etcdserverpb.Lease/";
    private static final String CLUSTER = "etcdserverpb.Cluster/";
    private static final String MAINTENANCE = "etcdserverpb.Maintenance/";
    private static final String AUTH = "etcdserverpb.Auth/";
    private static final String LOCK = "v3lockpb.Lock/";
    private static final String ELECTION = "v3electionpb.Election/";
    private static final String SESSION = "jangadapb.Session/";

    private static final Map<String, String> METHODS = new HashMap<>();

    static {
        add("kv", KV, "range Range", "put Put", "deleterange DeleteRange", "txn Txn");
        add("kv", KV, "compaction Compact");
        METHODS.put("/v3/watch", "etcdserverpb.Watch/Watch");
        add("lease", LEASE, "grant LeaseGrant", "keepalive LeaseKeepAlive");
        for (String parent : new String[] {"lease", "kv/lease"}) {
            add(parent, LEASE, "revoke LeaseRevoke", "timetolive LeaseTimeToLive");
            add(parent, LEASE, "leases LeaseLeases");
        }
        add("cluster/member", CLUSTER, "add MemberAdd", "remove MemberRemove");
        add("cluster/member", CLUSTER, "update MemberUpdate", "list MemberList");
        add("cluster/member", CLUSTER, "promote MemberPromote");
        add("maintenance", MAINTENANCE, "alarm Alarm", "status Status", "defragment Defragment");
        add("maintenance", MAINTENANCE, "hash Hash", "hashkv HashKV", "snapshot Snapshot");
        add("maintenance", MAINTENANCE, "transfer-leadership MoveLeader", "downgrade Downgrade");
        add("auth", AUTH, "enable AuthEnable", "disable AuthDisable", "status AuthStatus");
        add("auth", AUTH, "authenticate Authenticate");
        add("auth/user", AUTH, "add UserAdd", "get UserGet", "list UserList", "delete UserDelete");
        add("auth/user", AUTH, "changepw UserChangePassword", "grant UserGrantRole");
        add("auth/user", AUTH, "revoke UserRevokeRole");
        add("auth/role", AUTH, "add RoleAdd", "get RoleGet", "list RoleList", "delete RoleDelete");
        add("auth/role", AUTH, "grant RoleGrantPermission", "revoke RoleRevokePermission");
        add("lock", LOCK, "lock Lock", "unlock Unlock");
        add("election", ELECTION, "campaign Campaign", "proclaim Proclaim", "leader Leader");
        add("election", ELECTION, "observe Observe", "resign Resign");
        add("session", SESSION, "open Open", "close Close", "check Check");
        add("keys", "jangadapb.Keys/", "list List", "usage Usage");
    }

    private GatewayPaths() {}

    private static void add(String parent, String service, String... methods) {
        for (String method : methods) {
            int blank = method.indexOf(' ');
            METHODS.put(
                    "/v3/" + parent + "/" + method.substring(0, blank),
                    service + method.substring(blank + 1));
        }
    }

    /** Returns the full name of the method at {@code path}, or null if there is none. */
    static @Nullable String method(String path) {
        String beta = "/v3beta/";
        return METHODS.get(path.startsWith(beta) ? "/v3/" + path.substring(beta.length()) : path);
    }

    static Map<String, String> all() {
        return Map.copyOf(METHODS);
    }
}
