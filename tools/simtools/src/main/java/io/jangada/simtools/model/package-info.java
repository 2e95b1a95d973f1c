/**
 * A sequential model of the database, written for clarity and without regard to cost. It shares the
 * request and result records of {@code kv} with the product, and none of its logic.
 */
@NullMarked
package io.jangada.simtools.model;

import org.jspecify.annotations.NullMarked;
