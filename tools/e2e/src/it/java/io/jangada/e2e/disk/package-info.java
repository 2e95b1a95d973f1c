/** Disks that fail, fill up, lose power or corrupt data. */
@NullMarked
package io.jangada.e2e.disk;

import org.jspecify.annotations.NullMarked;
