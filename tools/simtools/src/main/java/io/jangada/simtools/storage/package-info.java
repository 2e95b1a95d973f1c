/**
 * Exhaustive checks of a member's files, which both the tests and the mutants run. Each consists of
 * independent parts, whose results a {@link Tally} collects.
 */
@NullMarked
package io.jangada.simtools.storage;

import org.jspecify.annotations.NullMarked;
