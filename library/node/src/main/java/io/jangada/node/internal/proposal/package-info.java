/** Batches this member's proposals and passes them to the leader. */
@NullMarked
package io.jangada.node.internal.proposal;

import org.jspecify.annotations.NullMarked;
