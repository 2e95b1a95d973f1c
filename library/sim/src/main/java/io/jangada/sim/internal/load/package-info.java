/**
 * The workloads that run on the product's database. {@link
 * io.jangada.sim.internal.load.KeyValueLoad} uses single keys and the client's retry policy, and
 * searches its history for a linearization. {@link
 * io.jangada.sim.internal.load.database.DatabaseLoad} uses every command, watches and auth, and
 * compares each member with a model. {@link io.jangada.sim.internal.load.SessionLoad} retries
 * writes in client sessions.
 */
@NullMarked
package io.jangada.sim.internal.load;

import org.jspecify.annotations.NullMarked;
