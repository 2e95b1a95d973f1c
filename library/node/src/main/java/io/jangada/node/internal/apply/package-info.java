/**
 * The apply thread, which applies committed commands to the state machine once each and releases
 * reads. Start at {@code Applier}, which {@code CommitDispatcher} feeds from the Raft thread.
 *
 * <p>Internal to Jangada: not exported, and outside the compatibility promise.
 */
@NullMarked
package io.jangada.node.internal.apply;

import org.jspecify.annotations.NullMarked;
