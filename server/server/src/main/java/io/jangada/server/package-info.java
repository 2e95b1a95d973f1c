/**
 * The server process. Start at {@link io.jangada.server.Main}, then read {@code
 * config.ServerConfig} (the settings), {@code member.MemberServer} (the order of start and
 * shutdown) and {@code member.ClientRoutes} (what each client port serves).
 *
 * <ul>
 *   <li>{@link io.jangada.server.process}: the command {@code server}, its output and signals
 *   <li>{@link io.jangada.server.config}: flags and the configuration file
 *   <li>{@link io.jangada.server.member}: wires, starts and stops one member
 *   <li>{@link io.jangada.server.datadir}: the data directory
 *   <li>{@link io.jangada.server.etcd}: the etcd v3 services
 *   <li>{@link io.jangada.server.monitor}, {@link io.jangada.server.metrics} and {@link
 *       io.jangada.server.log}: health endpoints, metrics and logging
 * </ul>
 */
@NullMarked
package io.jangada.server;

import org.jspecify.annotations.NullMarked;
