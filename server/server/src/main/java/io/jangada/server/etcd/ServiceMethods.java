package io.jangada.server.etcd;

import io.jangada.api.etcdserverpb.AuthGrpc;
import io.jangada.api.etcdserverpb.ClusterGrpc;
import io.jangada.api.etcdserverpb.KVGrpc;
import io.jangada.api.etcdserverpb.LeaseGrpc;
import io.jangada.api.etcdserverpb.MaintenanceGrpc;
import io.jangada.api.etcdserverpb.WatchGrpc;
import io.jangada.api.health.HealthGrpc;
import io.jangada.api.jangadapb.ActivityGrpc;
import io.jangada.api.jangadapb.AdminGrpc;
import io.jangada.api.jangadapb.KeysGrpc;
import io.jangada.api.jangadapb.SessionGrpc;
import io.jangada.api.jangadapb.StandbyGrpc;
import io.jangada.api.v3electionpb.ElectionGrpc;
import io.jangada.api.v3lockpb.LockGrpc;
import io.jangada.frontend.call.ServiceMethod;

import java.util.List;

/** Binds each method of the API to its service. */
public final class ServiceMethods {
    private ServiceMethods() {}

    public static List<ServiceMethod> kv(
            KVGrpc.AsyncService kv, ServiceMethod.WireHandler get, ServiceMethod.WireHandler put) {
        return List.of(
                ServiceMethod.of(KVGrpc.getRangeMethod(), kv::range).withWireHandler(get),
                ServiceMethod.of(KVGrpc.getRangeStreamMethod(), kv::rangeStream),
                ServiceMethod.of(KVGrpc.getPutMethod(), kv::put).withWireHandler(put),
                ServiceMethod.of(KVGrpc.getDeleteRangeMethod(), kv::deleteRange),
                ServiceMethod.of(KVGrpc.getTxnMethod(), kv::txn),
                ServiceMethod.of(KVGrpc.getCompactMethod(), kv::compact));
    }

    public static List<ServiceMethod> watch(WatchGrpc.AsyncService watch) {
        return List.of(ServiceMethod.ofStream(WatchGrpc.getWatchMethod(), watch::watch));
    }

    public static List<ServiceMethod> lease(LeaseGrpc.AsyncService lease) {
        return List.of(
                ServiceMethod.of(LeaseGrpc.getLeaseGrantMethod(), lease::leaseGrant),
                ServiceMethod.of(LeaseGrpc.getLeaseRevokeMethod(), lease::leaseRevoke),
                ServiceMethod.ofStream(LeaseGrpc.getLeaseKeepAliveMethod(), lease::leaseKeepAlive),
                ServiceMethod.of(LeaseGrpc.getLeaseTimeToLiveMethod(), lease::leaseTimeToLive),
                ServiceMethod.of(LeaseGrpc.getLeaseLeasesMethod(), lease::leaseLeases));
    }

    public static List<ServiceMethod> cluster(ClusterGrpc.AsyncService cluster) {
        return List.of(
                ServiceMethod.of(ClusterGrpc.getMemberAddMethod(), cluster::memberAdd),
                ServiceMethod.of(ClusterGrpc.getMemberRemoveMethod(), cluster::memberRemove),
                ServiceMethod.of(ClusterGrpc.getMemberUpdateMethod(), cluster::memberUpdate),
                ServiceMethod.of(ClusterGrpc.getMemberListMethod(), cluster::memberList),
                ServiceMethod.of(ClusterGrpc.getMemberPromoteMethod(), cluster::memberPromote));
    }

    public static List<ServiceMethod> maintenance(MaintenanceGrpc.AsyncService maintenance) {
        return List.of(
                ServiceMethod.of(MaintenanceGrpc.getAlarmMethod(), maintenance::alarm),
                ServiceMethod.of(MaintenanceGrpc.getStatusMethod(), maintenance::status),
                ServiceMethod.of(MaintenanceGrpc.getDefragmentMethod(), maintenance::defragment),
                ServiceMethod.of(MaintenanceGrpc.getHashMethod(), maintenance::hash),
                ServiceMethod.of(MaintenanceGrpc.getHashKVMethod(), maintenance::hashKV),
                ServiceMethod.of(MaintenanceGrpc.getSnapshotMethod(), maintenance::snapshot),
                ServiceMethod.of(MaintenanceGrpc.getMoveLeaderMethod(), maintenance::moveLeader),
                ServiceMethod.of(MaintenanceGrpc.getDowngradeMethod(), maintenance::downgrade));
    }

    public static List<ServiceMethod> auth(AuthGrpc.AsyncService auth) {
        return List.of(
                ServiceMethod.of(AuthGrpc.getAuthEnableMethod(), auth::authEnable),
                ServiceMethod.of(AuthGrpc.getAuthDisableMethod(), auth::authDisable),
                ServiceMethod.of(AuthGrpc.getAuthStatusMethod(), auth::authStatus),
                ServiceMethod.of(AuthGrpc.getAuthenticateMethod(), auth::authenticate),
                ServiceMethod.of(AuthGrpc.getUserAddMethod(), auth::userAdd),
                ServiceMethod.of(AuthGrpc.getUserGetMethod(), auth::userGet),
                ServiceMethod.of(AuthGrpc.getUserListMethod(), auth::userList),
                ServiceMethod.of(AuthGrpc.getUserDeleteMethod(), auth::userDelete),
                ServiceMethod.of(AuthGrpc.getUserChangePasswordMethod(), auth::userChangePassword),
                ServiceMethod.of(AuthGrpc.getUserGrantRoleMethod(), auth::userGrantRole),
                ServiceMethod.of(AuthGrpc.getUserRevokeRoleMethod(), auth::userRevokeRole),
                ServiceMethod.of(AuthGrpc.getRoleAddMethod(), auth::roleAdd),
                ServiceMethod.of(AuthGrpc.getRoleGetMethod(), auth::roleGet),
                ServiceMethod.of(AuthGrpc.getRoleListMethod(), auth::roleList),
                ServiceMethod.of(AuthGrpc.getRoleDeleteMethod(), auth::roleDelete),
                ServiceMethod.of(
                        AuthGrpc.getRoleGrantPermissionMethod(), auth::roleGrantPermission),
                ServiceMethod.of(
                        AuthGrpc.getRoleRevokePermissionMethod(), auth::roleRevokePermission));
    }

    public static List<ServiceMethod> lock(LockGrpc.AsyncService lock) {
        return List.of(
                ServiceMethod.of(LockGrpc.getLockMethod(), lock::lock),
                ServiceMethod.of(LockGrpc.getUnlockMethod(), lock::unlock));
    }

    public static List<ServiceMethod> election(ElectionGrpc.AsyncService election) {
        return List.of(
                ServiceMethod.of(ElectionGrpc.getCampaignMethod(), election::campaign),
                ServiceMethod.of(ElectionGrpc.getProclaimMethod(), election::proclaim),
                ServiceMethod.of(ElectionGrpc.getLeaderMethod(), election::leader),
                ServiceMethod.of(ElectionGrpc.getObserveMethod(), election::observe),
                ServiceMethod.of(ElectionGrpc.getResignMethod(), election::resign));
    }

    public static List<ServiceMethod> admin(
            AdminGrpc.AsyncService members, AdminGrpc.AsyncService backup) {
        return List.of(
                ServiceMethod.of(AdminGrpc.getMemberReadmitMethod(), members::memberReadmit),
                ServiceMethod.of(AdminGrpc.getBackupNowMethod(), backup::backupNow));
    }

    public static List<ServiceMethod> standby(StandbyGrpc.AsyncService standby) {
        return List.of(
                ServiceMethod.of(StandbyGrpc.getStatusMethod(), standby::status),
                ServiceMethod.of(StandbyGrpc.getVerifyMethod(), standby::verify),
                ServiceMethod.of(StandbyGrpc.getPromoteMethod(), standby::promote),
                ServiceMethod.of(StandbyGrpc.getSwitchoverMethod(), standby::switchover),
                ServiceMethod.of(StandbyGrpc.getCancelMethod(), standby::cancel),
                ServiceMethod.of(StandbyGrpc.getRejoinMethod(), standby::rejoin),
                ServiceMethod.of(StandbyGrpc.getFenceMethod(), standby::fence),
                ServiceMethod.of(StandbyGrpc.getProbeMethod(), standby::probe));
    }

    public static List<ServiceMethod> session(SessionGrpc.AsyncService session) {
        return List.of(
                ServiceMethod.of(SessionGrpc.getOpenMethod(), session::open),
                ServiceMethod.of(SessionGrpc.getCloseMethod(), session::close),
                ServiceMethod.of(SessionGrpc.getCheckMethod(), session::check));
    }

    public static List<ServiceMethod> keys(KeysGrpc.AsyncService keys) {
        return List.of(
                ServiceMethod.of(KeysGrpc.getListMethod(), keys::list),
                ServiceMethod.of(KeysGrpc.getUsageMethod(), keys::usage));
    }

    public static List<ServiceMethod> activity(ActivityGrpc.AsyncService activity) {
        return List.of(ServiceMethod.of(ActivityGrpc.getTopMethod(), activity::top));
    }

    public static List<ServiceMethod> health(HealthGrpc.AsyncService health) {
        return List.of(
                ServiceMethod.of(HealthGrpc.getCheckMethod(), health::check),
                ServiceMethod.of(HealthGrpc.getListMethod(), health::list),
                ServiceMethod.of(HealthGrpc.getWatchMethod(), health::watch));
    }
}
