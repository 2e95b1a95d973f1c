package io.jangada.server.member;

import io.jangada.kv.Refusal;
import io.jangada.kv.auth.AuthCommand;
import io.jangada.kv.auth.AuthStore;
import io.jangada.kv.auth.Caller;
import io.jangada.node.Outcome;
import io.jangada.server.datadir.RootPasswordFile;
import io.jangada.server.etcd.state.Replica;

import java.io.IOException;
import java.lang.System.Logger.Level;
import java.nio.file.Files;
import java.util.function.Supplier;

/** Commits the password that {@code jangada reset-root-password} has left in the data directory. */
record RootPasswordReset(RootPasswordFile file, Replica replica, Supplier<AuthStore> auth) {
    private static final System.Logger LOG = System.getLogger(RootPasswordReset.class.getName());

    /**
     * Carries out the request, if there is one, and blocks until its outcome is known. Call it
     * after a linearizable read. Returns false if it must be called again.
     */
    boolean carryOut() {
        if (Files.notExists(file.path())) {
            return true;
        }
        RootPasswordFile.Request request = file.read();
        AuthStore.User root = auth.get().state().users().get(AuthStore.ROOT);
        if (request == null) {
            return drop("the file is damaged or unreadable");
        }
        if (root != null && root.hash().equals(request.newHash())) {
            return confirm();
        }
        if (root == null || !root.hash().equals(request.replacedHash())) {
            return drop("the user root was changed after the data that the request was made on");
        }
        if (replica.isStandby()) {
            return drop("a standby has the users of its source");
        }
        AuthCommand change = new AuthCommand.ChangePassword(AuthStore.ROOT, request.newHash());
        if (!(replica.node().propose(replica.encode(Caller.MEMBER, change)).join()
                instanceof Outcome.Applied<?> applied)) {
            // A full disk can last, and the member must serve its reads meanwhile.
            return replica.node().isDiskFull() && postpone();
        }
        return applied.result() instanceof Refusal refusal
                ? drop("it was refused: " + refusal)
                : confirm();
    }

    private boolean confirm() {
        return finish("the password of root was reset, as " + file.path() + " requested");
    }

    private boolean drop(String why) {
        return finish(
                "ignored %s, because %s; if the password still needs a reset, run \"jangada reset-root-password\" again"
                        .formatted(file.path(), why));
    }

    private boolean postpone() {
        LOG.log(
                Level.WARNING,
                "the disk is full, so " + file.path() + " is left for the next start");
        return true;
    }

    private boolean finish(String message) {
        LOG.log(Level.WARNING, message);
        try {
            file.delete();
        } catch (IOException failed) {
            LOG.log(Level.WARNING, "cannot delete " + file.path() + ": " + failed.getMessage());
        }
        return true;
    }
}
