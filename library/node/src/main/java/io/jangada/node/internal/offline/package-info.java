/** What the offline tools read from a stopped member's storage beyond the public API. */
@NullMarked
package io.jangada.node.internal.offline;

import org.jspecify.annotations.NullMarked;
