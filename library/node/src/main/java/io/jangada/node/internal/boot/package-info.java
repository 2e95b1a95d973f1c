/**
 * Detects a member whose data directory was wiped, rolled back or cloned, and re-admits it. Such a
 * member has lost votes and acknowledgements, which Raft does not tolerate.
 *
 * <p>Start with {@link BootGuard}. The handshake carries the {@link BootClaim}s and {@link Ruling}s
 * between members.
 *
 * <p>Internal to Jangada: not exported, and outside the compatibility promise.
 */
@NullMarked
package io.jangada.node.internal.boot;

import io.jangada.node.internal.lineage.BootClaim;
import io.jangada.node.internal.lineage.Ruling;

import org.jspecify.annotations.NullMarked;
