/**
 * Simulates an operator who restores, forces, clones, rolls back and wipes members, and clients
 * that remember revisions. Start with {@link io.jangada.simtools.operator.Operator}.
 */
@NullMarked
package io.jangada.simtools.operator;

import org.jspecify.annotations.NullMarked;
