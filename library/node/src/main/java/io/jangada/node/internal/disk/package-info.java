/** File access, and the checksummed blocks that all of a member's files use. */
@NullMarked
package io.jangada.node.internal.disk;

import org.jspecify.annotations.NullMarked;
