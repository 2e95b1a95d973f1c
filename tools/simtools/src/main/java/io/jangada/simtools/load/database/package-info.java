/** The database workload: every feature of the store, compared with a sequential model. */
@NullMarked
package io.jangada.simtools.load.database;

import org.jspecify.annotations.NullMarked;
