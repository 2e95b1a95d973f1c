package io.jangada.server.etcd.rpc;

import io.grpc.MethodDescriptor;

import java.util.EnumSet;
import java.util.Set;

/**
 * What {@link CallChecks} require of one method's calls. It follows from the method's name.
 *
 * @param isOrdinary whether it is a short call of an application, for which a member in ordinary
 *     service has no check of its own
 */
record MethodRules(
        String name, boolean isUnary, boolean takesStream, Set<Trait> traits, boolean isOrdinary) {
    /**
     * A property, with the methods that have it. A name that ends in a slash is a whole service.
     */
    enum Trait {
        WATCH("Watch/Watch"),
        KEEP_ALIVE("Lease/LeaseKeepAlive"),
        TIME_TO_LIVE("Lease/LeaseTimeToLive"),
        LOGIN("Auth/Authenticate"),
        MEMBER_LIST("Cluster/MemberList"),
        SESSION_CHECK("Session/Check"),
        BACKUP("Maintenance/Snapshot"),
        BACKUP_OR_HASH("Maintenance/Snapshot Maintenance/Hash Maintenance/HashKV"),

        /** About keys and leases, and not for an operator. */
        FOR_APPLICATIONS("KV/ Watch/ Lease/ Lock/ Election/ Keys/"),

        /** A member in strict mode serves it to anyone. */
        HEALTH("Health/"),

        /** A member serves it in every state. Health and reflection read no replicated state. */
        ALWAYS_SERVED("Maintenance/Status Session/Check Health/ ServerReflection/"),

        /** A learner serves it. A read of keys must be serializable, which its service checks. */
        LEARNER_READ("KV/Range Keys/ Activity/Top Auth/Authenticate"),

        /**
         * Served even with an invalid token, as in etcd. A watch stream rejects each create request
         * instead.
         */
        OPEN(
                "Health/ Maintenance/Status Cluster/MemberList Auth/Authenticate Watch/"
                        + " Session/Check"),

        /** It needs a login although it needs no role. */
        SHOWS_STATUS("Maintenance/Status Maintenance/Alarm Cluster/MemberList"),

        /** Only for root, and no command of the state machine, so that no session can cover it. */
        CHANGES_CLUSTER(
                """
                Cluster/MemberAdd Cluster/MemberRemove Cluster/MemberUpdate Cluster/MemberPromote
                Admin/MemberReadmit Maintenance/MoveLeader Maintenance/Downgrade Standby/Promote
                Standby/Switchover Standby/Cancel Standby/Rejoin Standby/Fence Standby/Probe\
                """),

        /** Only for root. */
        MAINTAINS_MEMBER(
                """
                Maintenance/Defragment Maintenance/Snapshot Maintenance/Hash Maintenance/HashKV
                Activity/Top Admin/BackupNow Admin/RevisionAt Standby/Status Standby/Verify\
                """),

        /** Administrative, but its service decides who may call it. */
        ADMINISTERS("Auth/ KV/Compact Maintenance/Alarm Session/Open Session/Close"),

        /** It takes several commands, so that no session can cover it. */
        LOCK("Lock/Lock Election/Campaign"),

        /** A call can last indefinitely. */
        WAITS_FOR_EVENTS(
                "Watch/ Lease/LeaseKeepAlive Lock/Lock Election/Campaign Election/Observe"),

        /** It needs no leader, like a backup or a hash. */
        LOCAL("Lease/LeaseLeases Activity/Top Auth/Authenticate"),

        /** Its first request tells whether it needs a leader. */
        DECIDED_BY_REQUEST("KV/Range KV/RangeStream KV/Txn Keys/ Cluster/MemberList Watch/"),

        /** An operator needs it, unless it is a backup, to resolve the CORRUPT alarm. */
        RESOLVES_ALARM("Auth/Authenticate Maintenance/ Cluster/ Admin/"),

        /** A standby cannot serve it before it has a copy of its source. */
        READS_STORE(
                """
                KV/Range KV/RangeStream KV/Txn Keys/ Watch/ Election/ Lease/LeaseLeases
                Maintenance/Snapshot\
                """);

        @SuppressWarnings("ImmutableEnumChecker") // Set.of is immutable.
        private final Set<String> methods;

        Trait(String methods) {
            this.methods = Set.of(methods.split("\\s"));
        }

        /** Takes a name such as {@code etcdserverpb.KV/Put}. */
        boolean includes(String method) {
            int service = method.lastIndexOf('.') + 1;
            return methods.contains(method.substring(service))
                    || methods.contains(method.substring(service, method.indexOf('/') + 1));
        }
    }

    static MethodRules of(MethodDescriptor<?, ?> method) {
        String name = method.getFullMethodName();
        Set<Trait> traits = EnumSet.allOf(Trait.class);
        traits.removeIf(trait -> !trait.includes(name));
        boolean isUnary = method.getType() == MethodDescriptor.MethodType.UNARY;
        boolean isOrdinary =
                isUnary
                        && traits.contains(Trait.FOR_APPLICATIONS)
                        && !traits.contains(Trait.WAITS_FOR_EVENTS)
                        && !traits.contains(Trait.ADMINISTERS);
        return new MethodRules(
                name, isUnary, !method.getType().clientSendsOneMessage(), traits, isOrdinary);
    }

    /** Returns these rules for a call that gets the status without a login. */
    MethodRules withoutLogin() {
        Set<Trait> others = EnumSet.copyOf(traits);
        others.remove(Trait.SHOWS_STATUS);
        return new MethodRules(name, isUnary, takesStream, others, isOrdinary);
    }

    boolean is(Trait trait) {
        return traits.contains(trait);
    }

    /** A learner serves every stream, because etcd's Go client would not take that to a voter. */
    boolean isServedByLearner() {
        return !isUnary || is(Trait.ALWAYS_SERVED) || is(Trait.LEARNER_READ);
    }

    /** Whether only root may call it while authentication is enabled. */
    boolean isRootOnly() {
        return is(Trait.CHANGES_CLUSTER) || is(Trait.MAINTAINS_MEMBER);
    }

    /** Whether its token and its rights are checked after a linearizable read. */
    boolean isAdministrative() {
        return isRootOnly() || (is(Trait.ADMINISTERS) && !is(Trait.LOGIN));
    }

    /** Whether {@link OpenCallMonitor} watches its calls. */
    boolean isMonitored() {
        return (!isUnary || is(Trait.WAITS_FOR_EVENTS)) && !is(Trait.ALWAYS_SERVED);
    }
}
