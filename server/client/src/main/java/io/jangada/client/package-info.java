/**
 * The Java client for the etcd v3 API. Start with {@link Client}, or {@link AsyncClient} for
 * futures.
 *
 * <p>{@link Operation}, {@link Range}, {@link Compare} and {@link Watch} describe requests. {@link
 * Result}, {@link KeyValue}, {@link MemberStatus} and {@link Members} hold responses. A failed call
 * throws a {@link CallException}, whose subclass says whether it may have taken effect. {@link
 * Watcher}, {@link KeepAlive}, {@link Lock}, {@link Lead} and {@link Observer} are long-lived
 * handles that must be closed.
 *
 * <p>{@code io.jangada.client.internal} is not part of the API.
 */
@NullMarked
package io.jangada.client;

import org.jspecify.annotations.NullMarked;
