/** The encodings of commands, results and access control. */
@NullMarked
package io.jangada.database.internal.codec;

import org.jspecify.annotations.NullMarked;
