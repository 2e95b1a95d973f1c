/**
 * The values of the Raft protocol that applications handle: {@link Bytes}, {@link ServerId}, {@link
 * Members}, {@link Settings} and {@link Status}, and {@link Message} for a transport of your own.
 *
 * <p>{@code io.jangada.node} runs the protocol, which is in {@code io.jangada.raft.internal}.
 */
@NullMarked
package io.jangada.raft;

import org.jspecify.annotations.NullMarked;
