/**
 * A simulated disk that knows what would survive a power cut, and fails in the ways that real disks
 * do. {@link io.jangada.sim.internal.disk.SimDisk} is the entry point.
 *
 * <p>The model is the union of those of ALICE (OSDI'14), the ATC'20 study of fsync failures and
 * FoundationDB's simulator. The content of a file is pending, in sectors of 512 bytes, until the
 * file is fsynced; so is its size, independently of the content. Directory changes are pending
 * until the directory is fsynced. A power cut keeps any subset of what is pending. A failed fsync
 * loses data and still marks it clean.
 */
@NullMarked
package io.jangada.sim.internal.disk;

import org.jspecify.annotations.NullMarked;
