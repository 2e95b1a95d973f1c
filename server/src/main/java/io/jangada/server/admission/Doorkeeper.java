package io.jangada.server.admission;

import com.google.protobuf.MessageLite;
import com.linecorp.armeria.common.HttpRequest;
import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.common.ResponseHeaders;
import com.linecorp.armeria.common.RpcRequest;
import com.linecorp.armeria.common.logging.RequestLog;
import com.linecorp.armeria.common.logging.RequestLogProperty;
import com.linecorp.armeria.server.HttpService;
import com.linecorp.armeria.server.ServiceRequestContext;

import io.netty.channel.Channel;
import io.netty.util.concurrent.EventExecutor;

import org.jspecify.annotations.Nullable;

import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BooleanSupplier;

/**
 * Sends calls for keys and values away before they are read, when more come than can be served.
 * Everything else is always let in: health, maintenance, the members.
 */
public final class Doorkeeper implements AutoCloseable {
    private static final String KV = "/etcdserverpb.KV/";
    private static final Set<String> ANY =
            Set.of(KV + "Range", KV + "RangeStream", KV + "Put", KV + "DeleteRange", KV + "Txn");

    /** A transaction may only read, which nobody knows before it is read. */
    private static final Set<String> WRITES = Set.of(KV + "Put", KV + "DeleteRange", KV + "Txn");

    /**
     * So many small calls are let in however late the loops are, or as many bytes of larger ones.
     * That is soon done, and the loops of a member that has just started are late with any load.
     */
    static final int SMALL_CALLS = 1024;

    /** Up to this size it is the call that costs, and not its request. */
    private static final long SMALL_BYTES = 384;

    private static final long EVERY_MILLIS = 100;

    private final BooleanSupplier writesRefused;
    private final ResponseHeaders refusal;
    private final AtomicInteger underWay = new AtomicInteger();
    private final AtomicLong bytesUnderWay = new AtomicLong();
    private final LongAdder refused = new LongAdder();
    private final Limit limit = new Limit();
    private volatile int now = Limit.MOST;
    private @Nullable ScheduledExecutorService looking;

    /**
     * @param writesRefused whether a write would be refused once it was read
     * @param refusal the answer to whoever is sent away
     */
    public Doorkeeper(BooleanSupplier writesRefused, ResponseHeaders refusal) {
        this.writesRefused = writesRefused;
        this.refusal = refusal;
    }

    /** Until then only the count is looked at. */
    public void watch(Iterable<EventExecutor> loops) {
        LoopLag lag = LoopLag.of(loops);
        looking =
                Executors.newSingleThreadScheduledExecutor(
                        Thread.ofPlatform().name("jangada-admission").daemon().factory());
        Future<?> _ =
                looking.scheduleWithFixedDelay(
                        () -> look(lag.take()), EVERY_MILLIS, EVERY_MILLIS, TimeUnit.MILLISECONDS);
    }

    void look(long lag) {
        now = limit.look(lag, underWay.get());
    }

    /** {@code inside} with this at its door. */
    public HttpService guard(HttpService inside) {
        return inside.decorate(this::admit);
    }

    private HttpResponse admit(HttpService inside, ServiceRequestContext call, HttpRequest request)
            throws Exception {
        String method = call.path();
        if (!ANY.contains(method)) {
            return inside.serve(call, request);
        }
        RequestLog log = call.log().partial();
        if (refuses(method)) {
            Channel connection = log.channel();
            if (connection != null) { // more will come from there
                EarlyRefusal.at(connection, this::refuses, refusal);
            }
            return HttpResponse.of(refusal);
        }
        HttpResponse response = inside.serve(call, request);
        Runnable leave = count(requestBytes(log));
        // Not longer: who reads its answer slowly must not stand in the way of others.
        CompletableFuture<?> _ =
                log.whenAvailable(RequestLogProperty.RESPONSE_HEADERS).thenRun(leave);
        return response;
    }

    /**
     * Lets a call in that does not come by {@link #guard}, where there is room.
     *
     * @return what is to be run once, when it has its answer; null if it has to ask at that door
     */
    public @Nullable Runnable enter(String method, int requestBytes) {
        if (!ANY.contains(method)) {
            return () -> {};
        }
        return isUnwelcome(method) ? null : count(requestBytes);
    }

    /** 0 if it is not read yet. The log has its length only when the loop's turn is over. */
    private static int requestBytes(RequestLog log) {
        return log.isAvailable(RequestLogProperty.REQUEST_CONTENT)
                        && log.requestContent() instanceof RpcRequest request
                        && request.params().size() == 1
                        && request.params().getFirst() instanceof MessageLite message
                ? message.getSerializedSize()
                : 0;
    }

    /** One more call is under way, until what is returned is run. */
    private Runnable count(int requestBytes) {
        long bytes = Math.max(SMALL_BYTES, requestBytes);
        underWay.incrementAndGet();
        bytesUnderWay.addAndGet(bytes);
        return () -> {
            underWay.decrementAndGet();
            bytesUnderWay.addAndGet(-bytes);
        };
    }

    /** Whether a call of {@code method} is sent away now, which is counted. */
    private boolean refuses(String method) {
        boolean away = isUnwelcome(method);
        if (away) {
            refused.increment();
        }
        return away;
    }

    private boolean isUnwelcome(String method) {
        boolean full = underWay.get() >= now && bytesUnderWay.get() >= SMALL_CALLS * SMALL_BYTES;
        return full
                ? ANY.contains(method)
                : WRITES.contains(method) && writesRefused.getAsBoolean();
    }

    int underWay() {
        return underWay.get();
    }

    /** How many calls were sent away since the start. */
    public long refused() {
        return refused.sum();
    }

    /** How many calls may be under way now. */
    public int limit() {
        return now;
    }

    @Override
    public void close() {
        if (looking != null) {
            looking.shutdownNow();
        }
    }
}
