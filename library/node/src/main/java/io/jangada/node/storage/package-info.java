/**
 * What an application sees of a member's storage: its directory ({@link Disk}, {@link FileDisk}),
 * its {@link Identity}, and the values that describe its content.
 */
@NullMarked
package io.jangada.node.storage;

import org.jspecify.annotations.NullMarked;
