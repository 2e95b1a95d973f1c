package io.jangada.server.tracing;

import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import io.jangada.frontend.call.ServiceCall;
import io.jangada.server.config.TracingConfig;
import io.opentelemetry.exporter.otlp.trace.OtlpGrpcSpanExporter;
import io.opentelemetry.sdk.resources.Resource;
import io.opentelemetry.sdk.resources.ResourceBuilder;
import io.opentelemetry.sdk.trace.SdkTracerProvider;
import io.opentelemetry.sdk.trace.export.BatchSpanProcessor;
import io.opentelemetry.sdk.trace.export.SpanExporter;
import io.opentelemetry.sdk.trace.samplers.Sampler;

import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Samples spans and exports them with OTLP over gRPC. A call only adds its span to a queue, which
 * drops it when full. The SDK's thread sends one batch at a time.
 */
public final class Tracing implements AutoCloseable {
    static final int QUEUED_SPANS_MAX = 2048;
    static final int BATCH_SPANS_MAX = 512;

    private static final System.Logger LOG = System.getLogger(Tracing.class.getName());
    private static final Duration BATCH_DELAY = Duration.ofSeconds(1);
    static final Duration EXPORT_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration FLUSH_TIMEOUT = Duration.ofSeconds(1);
    private static final int RESPONSE_BYTES_MAX = 64 << 10;

    private final ManagedChannel channel;
    private final SdkTracerProvider provider;

    /** Does not contact the collector. */
    public Tracing(TracingConfig config) {
        channel =
                NettyChannelBuilder.forAddress(config.host(), config.port())
                        .usePlaintext()
                        .maxInboundMessageSize(RESPONSE_BYTES_MAX)
                        .build();
        double ratio = (double) config.samplesPerMillion() / TracingConfig.MILLION;
        provider =
                SdkTracerProvider.builder()
                        .setResource(resource(config))
                        .setSampler(Sampler.parentBased(Sampler.traceIdRatioBased(ratio)))
                        .addSpanProcessor(
                                BatchSpanProcessor.builder(exporter(channel))
                                        .setMaxQueueSize(QUEUED_SPANS_MAX)
                                        .setMaxExportBatchSize(BATCH_SPANS_MAX)
                                        .setScheduleDelay(BATCH_DELAY)
                                        .build())
                        .build();
        LOG.log(
                Level.INFO,
                "sending traces to %s:%d: the calls that their caller samples, and %d in a million of those outside a trace"
                        .formatted(config.host(), config.port(), config.samplesPerMillion()));
    }

    /** The exporter could build the channel, but not with a limit, and not end its calls. */
    @SuppressWarnings("deprecation")
    private static SpanExporter exporter(ManagedChannel channel) {
        return OtlpGrpcSpanExporter.builder()
                .setChannel(channel)
                .setTimeout(EXPORT_TIMEOUT)
                .build();
    }

    private static Resource resource(TracingConfig config) {
        ResourceBuilder resource =
                Resource.getDefault().toBuilder().put("service.name", config.serviceName());
        if (!config.instanceId().isEmpty()) {
            resource.put("service.instance.id", config.instanceId());
        }
        return resource.build();
    }

    /** Returns what records a call, from now until its status. */
    public Consumer<ServiceCall> tracer() {
        return new CallTracer(provider.get("io.jangada.server"));
    }

    /** Waits up to a second for the export of the queued spans. */
    @Override
    public void close() {
        provider.shutdown().join(FLUSH_TIMEOUT.toNanos(), TimeUnit.NANOSECONDS);
        channel.shutdownNow();
    }
}
