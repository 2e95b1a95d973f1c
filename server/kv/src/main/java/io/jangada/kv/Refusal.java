package io.jangada.kv;

/**
 * The reason why a request was rejected without any effect. Each is an expected result, not a fault
 * of the store.
 */
public enum Refusal implements Result {
    /** The key of an operation or a compare is empty. */
    KEY_NOT_PROVIDED,
    /** A put that keeps the current value or lease names a key that does not exist. */
    KEY_NOT_FOUND,
    /** A put that keeps the value came with a value. */
    VALUE_PROVIDED,
    /** A put that keeps the lease came with a lease. */
    LEASE_PROVIDED,
    /** There is no such lease. */
    LEASE_NOT_FOUND,
    /** A lease with that id already exists. */
    LEASE_EXISTS,
    /** The command comes from a {@link LeaseKeeper} that has been replaced. */
    NOT_KEEPER,
    /** The requested TTL exceeds {@link RequestValidator#TTL_MAX}. */
    LEASE_TTL_TOO_LARGE,
    /** A transaction has too many compares or operations, or nests too deeply. */
    TOO_MANY_OPERATIONS,
    /** A transaction may write one key twice. */
    DUPLICATE_KEY,
    /** The sort order or sort target is unknown. */
    INVALID_SORT_OPTION,
    /** The revision is older than the last compaction. */
    COMPACTED,
    /** The revision has not been reached yet. */
    FUTURE_REVISION,
    /** The store has reached its quota. Reads, deletions and compactions still work. */
    NO_SPACE,
    /** Authentication is enabled and the request has no user, or a new user has an empty name. */
    USER_EMPTY,
    /** A new role has an empty name. */
    ROLE_EMPTY,
    USER_EXISTS,
    USER_NOT_FOUND,
    ROLE_EXISTS,
    ROLE_NOT_FOUND,
    /** The user does not have the role that is being revoked. */
    ROLE_NOT_GRANTED,
    /** The role does not have the permission that is being revoked. */
    PERMISSION_NOT_GRANTED,
    PERMISSION_DENIED,
    /**
     * Users or roles have changed since the caller was authenticated; it must authenticate again.
     */
    OLD_AUTH_REVISION,
    /** Authentication cannot be enabled before the user root exists. */
    NO_ROOT_USER,
    /** Authentication cannot be enabled before the user root has the role root. */
    NO_ROOT_ROLE,
    /** The change would remove root's access, or grants a permission on an empty key range. */
    INVALID_AUTH_MANAGEMENT,
    /** The cluster was fenced, or became a standby, while the command was on its way. */
    READ_ONLY
}
