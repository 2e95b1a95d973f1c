/**
 * The workloads that run on the product's database. {@link io.jangada.simtools.load.KeyValueLoad}
 * uses single keys and the client's retry policy, and searches its history for a linearization.
 * {@link io.jangada.simtools.load.database.DatabaseLoad} uses every command, watches and auth, and
 * compares each member with a model. {@link io.jangada.simtools.load.SessionLoad} retries writes in
 * client sessions.
 */
@NullMarked
package io.jangada.simtools.load;

import org.jspecify.annotations.NullMarked;
