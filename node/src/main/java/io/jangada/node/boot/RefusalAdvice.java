package io.jangada.node.boot;

import io.jangada.node.internal.protocol.admission.Objection;
import io.jangada.raft.ServerId;

import java.util.Collection;

/**
 * The texts that tell an operator what to do about a refused data directory.
 *
 * <p>Internal to Jangada: public only for its other modules.
 */
public final class RefusalAdvice {
    /** What to do if the members that are not refused have no quorum. */
    public static final String MAJORITY =
            "if a majority is refused, no change can commit: stop all members and start the one"
                    + " with the newest data with --force-new-cluster, or restore a backup";

    private static final String JOIN =
            "--initial-cluster-state existing and all members in --initial-cluster";

    private static final String LOST_MAJORITY =
            "If a majority has lost its data, stop all members, start the one with the newest data"
                    + " with --force-new-cluster, and add the others with empty data directories";

    private RefusalAdvice() {}

    /** Why an empty directory takes no part in its cluster, and what to do. */
    static String emptyDirectory(ServerId self, ServerId peer, Objection objection) {
        String cause =
                switch (objection) {
                    case RAN_BEFORE ->
                            ("member %1$s has lost its data: its log is empty, but member %2$s"
                                 + " shows that it has run before. It neither votes nor serves"
                                 + " clients. Start it on its original data directory if that still"
                                 + " exists; otherwise run \"jangada member readmit %1$s\" against"
                                 + " the healthy members, or remove it (member remove %1$s) and add"
                                 + " it again with an empty one")
                                    .formatted(self, peer);
                    case OTHER_CLUSTER ->
                            ("this member founds no cluster: its log is empty, and the server at"
                                 + " the address of member %s has the data of another cluster. It"
                                 + " neither votes nor serves clients. To make it a member of that"
                                 + " cluster, stop it, empty its data directory, and start it with"
                                 + " %s; if it has run there before, it then says how to re-admit"
                                 + " it")
                                    .formatted(peer, JOIN);
                };
        return cause
                + ". "
                + LOST_MAJORITY
                + ". To discard the data and found a new cluster, stop all members and empty all"
                + " their data directories";
    }

    /** For a sole founder that has started on an empty directory after its cluster had grown. */
    static String foundedAgain(ServerId self, ServerId peer, Objection objection) {
        String cause =
                switch (objection) {
                    case RAN_BEFORE ->
                            ("member %s has lost its data: it started alone on an empty directory,"
                                            + " but member %s shows that its cluster exists")
                                    .formatted(self, peer);
                    case OTHER_CLUSTER ->
                            ("this member has lost its data or has the wrong settings: it started"
                                 + " alone on an empty directory, but member %s of a cluster with"
                                 + " data expects a member at this address")
                                    .formatted(peer);
                };
        return ("%s. It serves no clients. Start it on its original data directory if that still"
                    + " exists; otherwise stop it, move this one away, and start it with %s; it"
                    + " then says how to re-admit it. %s. To found a new cluster here instead, stop"
                    + " the members of the old one, and start this member on an empty directory")
                .formatted(cause, JOIN, LOST_MAJORITY);
    }

    /** For an empty founder that may follow a leader, but not elect a member without data. */
    static String awaitsLeader(Collection<ServerId> peers) {
        return ("this member founds no cluster and waits for a leader: its log is empty, and the"
                    + " servers at the addresses of the members %s have data and have not accepted"
                    + " it; its log output says why. %s")
                .formatted(peers, LOST_MAJORITY);
    }

    /** The warning of a member whose data does not stem from the same founding as a peer's. */
    public static String twoHistories(String peer) {
        return ("TWO HISTORIES: this member and member %s have data from different foundings or"
                    + " restores of the cluster, and clients may be reading the wrong data. Neither"
                    + " side overwrites the other. Stop the members whose data you do not want, and"
                    + " move their data directories away. If the others have no quorum, stop them"
                    + " too and start the one with the newest data with --force-new-cluster. Then"
                    + " add the missing members with empty data directories, after removing those"
                    + " that are still listed")
                .formatted(peer);
    }

    /** What to do about the member with this hexadecimal id. */
    public static String readmit(String member) {
        return "start it on its current data directory if that still exists, or else re-admit it"
                + " with \"jangada member readmit "
                + member
                + "\" against the healthy members; "
                + MAJORITY;
    }

    /** Describes the evidence; the text completes "the data directory is refused: ". */
    public static String evidence(Ruling.Cause cause) {
        return switch (cause) {
            case OTHER_INCARNATION -> "the member is known with another one";
            case ROLLED_BACK -> "it lacks a start that a peer has seen, so it is an older copy";
            case CLONED -> "another copy of it is running";
            case REPLACED -> "another copy of it was re-admitted";
            case ALREADY_REFUSED -> "it was found to be an older or a second copy";
        };
    }
}
