/**
 * What the model checker explores: the bounds, the state of a server and of its disk, and the
 * effect of one event on it.
 */
@NullMarked
package io.jangada.simtools.explore.model;

import org.jspecify.annotations.NullMarked;
