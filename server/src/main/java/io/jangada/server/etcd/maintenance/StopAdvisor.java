package io.jangada.server.etcd.maintenance;

import io.jangada.api.internal.StatusStopCheck;
import io.jangada.embedded.internal.stopcheck.StopCheck;
import io.jangada.raft.ServerId;
import io.jangada.server.etcd.state.MemberView;

import java.util.concurrent.CompletableFuture;

/** Words the verdicts of the {@link StopCheck} for the server's operator. */
public record StopAdvisor(StopCheck check, MemberView members) {
    /**
     * @param showsNames whether the caller may see the member list, and not only IDs
     */
    public CompletableFuture<StatusStopCheck> ask(ServerId member, boolean showsNames) {
        return check.check(member)
                .thenApply(verdict ->
                        new StatusStopCheck(
                                verdict.isAllowed(),
                                verdict.describe(showsNames ? this::nameOf : ServerId::toString)));
    }

    private String nameOf(ServerId id) {
        MemberView.MemberInfo member = members.entry(id);
        return member != null && member.isStarted()
                ? member.name() + " (" + id + ")"
                : id.toString();
    }
}
