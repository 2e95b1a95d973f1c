/** The backup file of an embedded cluster. embedded/DESIGN.md describes the format. */
@NullMarked
package io.jangada.embedded.internal.backup;

import org.jspecify.annotations.NullMarked;
