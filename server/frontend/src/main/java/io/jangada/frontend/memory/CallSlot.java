package io.jangada.frontend.memory;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The admission of one call. The object that carries the call extends this class, so a call with a
 * short request and response takes no lock and allocates nothing. Only a call that needs more has a
 * {@link #memory}. Owned by the call's event loop, unless a method says otherwise.
 */
public class CallSlot {
    /** Up to this request size, the fixed cost of a call outweighs the cost of its bytes. */
    public static final int SMALL_REQUEST_BYTES = 384;

    /** A connection with more calls in flight is not quiet. */
    static final int QUIET_CALLS_MAX = 4;

    /** A transport that can make a call smaller when it stays open. */
    public interface Compactable {
        /** Drops what only the start of the call needs, and returns the heap of the rest. */
        long compact();
    }

    /**
     * The calls in flight that one limit applies to.
     *
     * @param excessBytes what their requests have beyond {@link #SMALL_REQUEST_BYTES} each
     */
    public record Counter(AtomicInteger calls, AtomicLong excessBytes) {
        public Counter() {
            this(new AtomicInteger(), new AtomicLong());
        }
    }

    final ClientMemory client;
    public final ScheduledExecutorService loop;

    /** The heap of the call with its headers. */
    int callBytes = (int) CallMemory.CALL_BYTES;

    /** What the call holds of the account's slots. */
    int slotBytes;

    @Nullable Compactable transport;
    private @Nullable Counter counter;
    private int excessRequestBytes;

    // Set before another thread sees the call.
    boolean hasTimeout;
    long waitEndNanos;

    private boolean admitted;
    private boolean inFlight;
    private volatile boolean released;
    private volatile @Nullable CallMemory memory;

    public CallSlot(ClientMemory client, ScheduledExecutorService eventLoop) {
        this.client = client;
        this.loop = eventLoop;
    }

    /** Returns whether the call may use {@link MemoryKind#RESERVE}. */
    protected boolean isVital() {
        return false;
    }

    /** Returns whether the client is ready for more than its connection carries. */
    protected boolean waitsForConnection() {
        return false;
    }

    /**
     * Admits the call, which gets a reservation if all slots are taken. Returns false if too many
     * calls are in flight. {@link #releaseSlot} must follow either way.
     *
     * @param headerBytes the heap of the request's headers
     */
    public final boolean tryTakeSlot(long headerBytes) {
        callBytes += (int) headerBytes;
        inFlight = true;
        client.callsInFlight++;
        admitted = client.account().freeSlotBytes.addAndGet(-callBytes) >= 0;
        if (admitted) {
            slotBytes = callBytes;
        } else {
            client.account().freeSlotBytes.addAndGet(callBytes);
            admitted = memory().tryReserveCall(MemoryKind.CALLS, callBytes);
        }
        return admitted;
    }

    /** Releases all that the call holds, unless it is pinned. Idempotent. */
    public final void releaseSlot() {
        released = true;
        endFlight();
        CallMemory reserved = memory;
        if (reserved != null) {
            reserved.close();
        }
    }

    /** The call has ended, or stays open and has a reservation for that. */
    final void endFlight() {
        stopCounting();
        if (inFlight) {
            inFlight = false;
            client.established |= admitted;
            client.callsInFlight--;
            client.account().freeSlotBytes.addAndGet(slotBytes);
            slotBytes = 0;
        }
    }

    /** Counts the call until it ends, stays open or {@linkplain #stopCounting stops counting}. */
    public final void countIn(Counter inFlightCalls) {
        counter = inFlightCalls;
        counter.calls.incrementAndGet();
    }

    /** The account paces large requests, so they are no reason to shed other calls. */
    public final void countRequest(int bytes) {
        int growth = bytes - SMALL_REQUEST_BYTES - excessRequestBytes;
        if (bytes > MemoryAccount.SMALL_BYTES_MAX) {
            stopCounting();
        } else if (counter != null && growth > 0) {
            counter.excessBytes.addAndGet(growth);
            excessRequestBytes += growth;
        }
    }

    /** Takes the call out of its {@link Counter}, so that a slow client blocks no others. */
    public final void stopCounting() {
        if (counter != null) {
            counter.calls.decrementAndGet();
            if (excessRequestBytes > 0) {
                counter.excessBytes.addAndGet(-excessRequestBytes);
            }
            counter = null;
        }
    }

    /**
     * Returns the level up to which this call may fill the reserve for quiet connections, which
     * each limit that refuses calls has. The more calls its connection has in flight, the lower it
     * is. A new connection counts one call more, because a client can spread a flood over new
     * connections. A call that stays open or has ended gets nothing.
     */
    public final long shareOf(long reserve) {
        int calls = Math.max(1, client.callsInFlight);
        return inFlight && calls <= QUIET_CALLS_MAX
                ? reserve / (client.established ? calls : calls + 1)
                : 0;
    }

    /**
     * Ends all waits when three quarters of the call's timeout have passed. Under lasting overload,
     * every call would otherwise get its turn just too late to finish.
     */
    public final void setTimeout(long timeoutNanos) {
        hasTimeout = true;
        waitEndNanos = System.nanoTime() + timeoutNanos / 4 * 3;
    }

    /** Returns for how long the call may still wait. */
    public final long waitNanosLeft() {
        return hasTimeout ? waitEndNanos - System.nanoTime() : Long.MAX_VALUE;
    }

    /** Sets the transport that {@link CallMemory#tryStayOpen} compacts. */
    public final void setCompactable(Compactable compactable) {
        transport = compactable;
    }

    /** Returns the owner of what the call holds beyond its slot. Thread-safe. */
    public final CallMemory memory() {
        CallMemory existing = memory;
        return existing != null ? existing : createMemory();
    }

    /** Returns false if the call holds nothing but its slot. Thread-safe. */
    public final boolean hasMemory() {
        return memory != null;
    }

    private synchronized CallMemory createMemory() {
        CallMemory created = memory;
        if (created == null) {
            created = new CallMemory(this);
            memory = created;
            if (released) {
                created.close(); // releaseSlot may have missed it.
            }
        }
        return created;
    }
}
