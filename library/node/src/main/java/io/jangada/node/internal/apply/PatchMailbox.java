package io.jangada.node.internal.apply;

import io.jangada.node.Patcher;
import io.jangada.node.internal.queue.DriverInbox;
import io.jangada.raft.Bytes;
import io.jangada.raft.ServerId;

import org.jspecify.annotations.Nullable;

import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Passes requests and patches between the driver and the state machine's {@link Patcher}. It holds
 * the newest request of each peer and the newest patch; requesters repeat what is dropped.
 */
public final class PatchMailbox {
    private final MachineAdapter<?> machine;
    private final DriverInbox inbox;
    private final Runnable wake;
    private final ConcurrentSkipListMap<ServerId, Bytes> requests = new ConcurrentSkipListMap<>();
    private final AtomicReference<@Nullable Bytes> received = new AtomicReference<>();

    private volatile @Nullable Bytes ownRequest;
    private volatile boolean working;

    PatchMailbox(MachineAdapter<?> machine, DriverInbox inbox, Runnable wake) {
        this.machine = machine;
        this.inbox = inbox;
        this.wake = wake;
    }

    /** Driver thread. */
    public void onRequest(ServerId from, Bytes request) {
        requests.put(from, request);
        wake.run();
    }

    /** Driver thread. */
    public void onPatch(Bytes patch) {
        received.set(patch);
        wake.run();
    }

    /** See {@link Patcher#request}. Any thread. */
    public @Nullable Bytes ownRequest() {
        return ownRequest;
    }

    /** See {@link Patcher#isWorking}. Any thread. */
    public boolean isWorking() {
        return working;
    }

    /** Responds to one peer, and returns whether one had asked. Apply thread. */
    boolean respond() {
        Map.Entry<ServerId, Bytes> next = requests.pollFirstEntry();
        if (next == null) {
            return false;
        }
        Patcher patcher = machine.patcher();
        Bytes patch = patcher == null ? null : patcher.read(next.getValue());
        if (patch != null) {
            inbox.report(new DriverInbox.PatchRead(next.getKey(), patch));
        }
        return true;
    }

    /** Applies a patch if one has arrived, and publishes what is needed next. Apply thread. */
    boolean advance() {
        Patcher patcher = machine.patcher();
        Bytes patch = received.getAndSet(null);
        if (patcher != null && patch != null) {
            patcher.apply(patch);
        }
        Bytes request = patcher == null ? null : patcher.request();
        if (!Objects.equals(request, ownRequest)) {
            ownRequest = request;
            inbox.execute(() -> {}); // The driver's review sends the new request.
        }
        working = patcher != null && patcher.isWorking();
        return patch != null;
    }
}
