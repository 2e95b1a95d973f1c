/**
 * Compares the stores of a cluster's members, and decides when a member must stop serving or be
 * rebuilt. Start with {@link ConsistencyChecker}. {@code database/DESIGN.md} gives the rules.
 */
@NullMarked
package io.jangada.database.consistency;

import org.jspecify.annotations.NullMarked;
