/** Runs the samples of the manual that no module's own tests can. */
@NullMarked
package io.jangada.e2e.manual;

import org.jspecify.annotations.NullMarked;
