package io.jangada.standby.follow;

import io.jangada.raft.Bytes;
import io.jangada.standby.source.SourceConnection;
import io.jangada.standby.state.AuthStamp;
import io.jangada.standby.state.StandbyCommand;

import org.jspecify.annotations.Nullable;

import java.lang.System.Logger.Level;
import java.util.concurrent.CompletableFuture;

/** Sends a snapshot of the source through the standby's log. The old store serves until its end. */
final class CopyTransfer {
    private static final System.Logger LOG = System.getLogger(CopyTransfer.class.getName());

    private final SessionLink link;
    private final SourceMonitor monitor;
    private final @Nullable CopyCheck check;
    private long sentBytes;

    CopyTransfer(SessionLink link, SourceMonitor monitor) {
        this.link = link;
        this.monitor = monitor;
        this.check = link.state().hasCopy() ? new CopyCheck(link, monitor.mark()) : null;
    }

    CompletableFuture<Void> run() {
        LOG.log(Level.INFO, "the standby copies a snapshot of " + link.state().sourceName());
        long startMillis = link.context.wallClock().millis();
        // The version comes first, so that any later change of the users shows as a new one.
        return link.ask(source -> source.authVersion(link.context.machine().auth().enabled()))
                .thenCompose(version ->
                        link.ask(SourceConnection::snapshot)
                                .thenCompose(this::send)
                                .thenCompose(
                                        _ -> install(new AuthStamp(version.text(), startMillis))));
    }

    private CompletableFuture<Void> send(SourceConnection.Snapshot snapshot) {
        return Scope.repeat(() -> link.scope.await(snapshot.next()).thenCompose(this::sendPiece))
                .thenRun(snapshot::close);
    }

    private CompletableFuture<Boolean> sendPiece(Bytes piece) {
        if (check != null) {
            check.take(piece);
        }
        sentBytes += piece.size();
        return link.stage(true, piece, 0).thenApply(_ -> !piece.isEmpty());
    }

    private CompletableFuture<Void> install(AuthStamp auth) {
        if (check != null) {
            check.end();
        }
        return link.propose(new StandbyCommand.InstallCopy(monitor.mark(), auth))
                .thenRun(() ->
                        LOG.log(
                                Level.INFO,
                                "the standby has copied %d keys at revision %d"
                                        .formatted(link.store().keys(), link.store().revision())));
    }

    long sentBytes() {
        return sentBytes;
    }
}
