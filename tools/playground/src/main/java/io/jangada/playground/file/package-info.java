/** Turns simulator failures and flight recordings into timelines. */
@NullMarked
package io.jangada.playground.file;

import org.jspecify.annotations.NullMarked;
