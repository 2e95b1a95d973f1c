/**
 * What the simulator and the tests may see of a running member.
 *
 * <p>Internal to Jangada: not exported, and outside the compatibility promise.
 */
@NullMarked
package io.jangada.node.internal.observe;

import org.jspecify.annotations.NullMarked;
