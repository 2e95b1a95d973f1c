/** The position in the log at which a new cluster starts; see {@link io.jangada.node.Seed}. */
@NullMarked
package io.jangada.node.boot;

import org.jspecify.annotations.NullMarked;
