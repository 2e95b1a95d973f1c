/**
 * Runs real standbys: against a model of etcd in {@link io.jangada.simtools.standby.StandbyLoad},
 * and as two clusters that swap their roles in {@link io.jangada.simtools.standby.PairOperator}.
 */
@NullMarked
package io.jangada.simtools.standby;

import org.jspecify.annotations.NullMarked;
