/** A cluster on virtual time, with its disks and state machines. */
@NullMarked
package io.jangada.node.support;

import org.jspecify.annotations.NullMarked;
