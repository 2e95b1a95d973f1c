/** Watches each stage of a member's work, and says which one makes no progress. */
@NullMarked
package io.jangada.node.internal.progress;

import org.jspecify.annotations.NullMarked;
