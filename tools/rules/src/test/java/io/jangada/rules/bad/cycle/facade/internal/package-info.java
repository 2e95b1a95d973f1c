/** The package to which the facade delegates. */
@NullMarked
package io.jangada.rules.bad.cycle.facade.internal;

import org.jspecify.annotations.NullMarked;
