/**
 * Metric types and their output for Prometheus.
 *
 * <ol>
 *   <li>{@link PrometheusWriter} writes the text format, and {@link DurationHistogram} records
 *       durations.
 *   <li>{@link GrpcMetrics} counts the calls. It keeps {@link GrpcMethodCounters} for each method,
 *       and {@code ClientVersionCounters} by the client's API version.
 * </ol>
 */
@NullMarked
package io.jangada.server.metrics;

import org.jspecify.annotations.NullMarked;
