package io.jangada.server.etcd.activity;

import static java.util.concurrent.TimeUnit.NANOSECONDS;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.StreamObserver;
import io.jangada.api.etcdserverpb.ResponseHeader;
import io.jangada.api.jangadapb.ActivityGrpc;
import io.jangada.api.jangadapb.TopRequest;
import io.jangada.api.jangadapb.TopResponse;
import io.jangada.frontend.call.CallContext;

import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Supplier;

/** Serves {@code top}. {@code CallChecks} has checked the caller. */
public record ActivityService(
        ActivitySampler sampler, Supplier<ResponseHeader> header, String memoryAdvice)
        implements ActivityGrpc.AsyncService {
    private static final int DEFAULT_DEPTH = 2;
    private static final int DEFAULT_LIMIT = 10;
    private static final int LIMIT_MAX = 100;

    @Override
    public void top(TopRequest request, StreamObserver<TopResponse> out) {
        int depth = inRange("depth", request.getDepth(), DEFAULT_DEPTH, KeyPrefixes.DEPTH_MAX);
        int limit = inRange("limit", request.getLimit(), DEFAULT_LIMIT, LIMIT_MAX);
        if (request.getOrder() == TopRequest.Order.UNRECOGNIZED) {
            throw invalid("order must be COUNT or BYTES, was " + request.getOrderValue());
        }
        ActivitySampler.Sample sample = sampler.read(timerOn(CallContext.current().eventLoop()));
        if (sample == null) {
            throw Status.RESOURCE_EXHAUSTED
                    .withDescription(
                            "jangada: the member has no memory left for top; " + memoryAdvice)
                    .asRuntimeException();
        }
        out.onNext(
                sample.window()
                        .toProto(request.getOrder(), depth, limit)
                        .setHeader(header.get())
                        .setWindowMillis(NANOSECONDS.toMillis(sample.lengthNanos()))
                        .setNextMillis(NANOSECONDS.toMillis(sample.nextNanos()))
                        .build());
        out.onCompleted();
    }

    private static Executor timerOn(ScheduledExecutorService loop) {
        return task -> {
            Future<?> _ = loop.schedule(task, ActivitySampler.WINDOW.toNanos(), NANOSECONDS);
        };
    }

    private static int inRange(String name, int value, int fallback, int max) {
        if (value < 0 || value > max) {
            throw invalid("%s must be from 1 to %d, was %d".formatted(name, max, value));
        }
        return value == 0 ? fallback : value;
    }

    private static StatusRuntimeException invalid(String reason) {
        return Status.INVALID_ARGUMENT.withDescription("jangada: " + reason).asRuntimeException();
    }
}
