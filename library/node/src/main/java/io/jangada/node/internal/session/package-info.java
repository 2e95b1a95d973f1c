/**
 * The replicated table of client sessions: its rules, its snapshot format and its expiry. Start
 * with {@link io.jangada.node.internal.session.SessionApplier}.
 */
@NullMarked
package io.jangada.node.internal.session;

import org.jspecify.annotations.NullMarked;
