/**
 * Translates between typed messages or log entries and the bytes that all releases share.
 *
 * <p>Newer messages and entries travel in values that older ones never use, such as a snapshot at
 * index 0 or a proposer with id 0, so that every transport and every log can carry them. Only this
 * package knows those values. Other code decodes once, and switches over a sealed type.
 */
@NullMarked
package io.jangada.node.internal.wire;

import org.jspecify.annotations.NullMarked;
