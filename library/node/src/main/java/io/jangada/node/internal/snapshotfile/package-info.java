/** The files of snapshots. */
@NullMarked
package io.jangada.node.internal.snapshotfile;

import org.jspecify.annotations.NullMarked;
