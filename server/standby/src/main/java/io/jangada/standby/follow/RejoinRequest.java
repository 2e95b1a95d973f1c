package io.jangada.standby.follow;

/**
 * Asks a cluster to become a standby of a related one.
 *
 * @param savedRevision the revision of the backup that the operator has of it; 0 for none
 * @param force whether to do so although its own fork is the newer one
 * @param fenceId if not 0, the request comes from the cluster that has raised this fence
 */
public record RejoinRequest(String endpoints, long savedRevision, boolean force, long fenceId) {}
