/** The boots of a data directory and the re-admissions of its member, as values and as a file. */
@NullMarked
package io.jangada.node.internal.lineage;

import org.jspecify.annotations.NullMarked;
