/** Selects and runs the simulations that have an operator and an oracle of their own. */
@NullMarked
package io.jangada.simtools.subsystem;

import org.jspecify.annotations.NullMarked;
