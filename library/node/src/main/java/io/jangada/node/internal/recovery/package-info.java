/**
 * Reads a member's files at a start, tells torn writes from damage, and makes the log writable
 * again.
 */
@NullMarked
package io.jangada.node.internal.recovery;

import org.jspecify.annotations.NullMarked;
