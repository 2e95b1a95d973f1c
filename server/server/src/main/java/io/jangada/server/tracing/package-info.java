/**
 * OpenTelemetry traces of client calls. No other package uses OpenTelemetry, so a member loads it
 * only when tracing is enabled.
 */
@NullMarked
package io.jangada.server.tracing;

import org.jspecify.annotations.NullMarked;
