/**
 * The rules by which promotion and leadership follow the progress of the state machines. The
 * classes have no clock and do no I/O, and the driver owns their instances.
 */
@NullMarked
package io.jangada.node.internal.progress;

import org.jspecify.annotations.NullMarked;
