/** The write-ahead log: its segments and records, and the files of the vote and the identity. */
@NullMarked
package io.jangada.node.internal.wal;

import org.jspecify.annotations.NullMarked;
