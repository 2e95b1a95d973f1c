package io.jangada.server.etcd.rpc;

import java.time.Duration;

/**
 * The size and time limits that apply to clients' messages and streams.
 *
 * @param receiveBytesMax the largest message from a client
 * @param progressInterval how often an idle watcher gets a progress notification, if it asked for
 *     them
 */
public record ServiceLimits(int receiveBytesMax, Duration progressInterval) {}
