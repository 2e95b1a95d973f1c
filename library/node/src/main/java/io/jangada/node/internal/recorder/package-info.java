/**
 * The flight recorder, which keeps the core's latest inputs in a ring file for replay.
 *
 * <p>Internal to Jangada: not exported, and outside the compatibility promise.
 */
@NullMarked
package io.jangada.node.internal.recorder;

import org.jspecify.annotations.NullMarked;
