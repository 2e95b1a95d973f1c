/**
 * Divides the memory and the disk bandwidth of a host among the members that run on it.
 *
 * <p>Internal to Jangada, and outside the compatibility promise.
 */
@NullMarked
package io.jangada.node.internal.budget;

import org.jspecify.annotations.NullMarked;
