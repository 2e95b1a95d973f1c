/** Runs the commands of the manual's pages as they are written, and compares their output. */
@NullMarked
package io.jangada.e2e.manual;

import org.jspecify.annotations.NullMarked;
