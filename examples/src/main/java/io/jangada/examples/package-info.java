/**
 * Runnable examples. {@link io.jangada.examples.JobQueue}, {@link
 * io.jangada.examples.ShardedLedger} and {@link io.jangada.examples.JoiningMember} embed the Raft
 * library; {@link io.jangada.examples.ClientTour} and {@link io.jangada.examples.SecureTour} use
 * the Java client. {@code ./jangada example} runs them.
 */
@NullMarked
package io.jangada.examples;

import org.jspecify.annotations.NullMarked;
