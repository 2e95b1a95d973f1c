/**
 * Detects a member whose data directory was wiped, rolled back or cloned, and re-admits it. Such a
 * member has lost votes and acknowledgements, which Raft does not tolerate.
 *
 * <p>Start with {@link io.jangada.node.boot.BootGuard}. A transport carries the {@link
 * io.jangada.node.boot.BootClaim}s and {@link io.jangada.node.boot.Ruling}s between members.
 */
@NullMarked
package io.jangada.node.boot;

import org.jspecify.annotations.NullMarked;
