/** Disks that fail, fill up, lose power or corrupt data. */
@NullMarked
package io.jangada.server.it.disk;

import org.jspecify.annotations.NullMarked;
