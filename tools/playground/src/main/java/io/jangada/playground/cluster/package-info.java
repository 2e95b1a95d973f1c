/**
 * A cluster that runs the shipped protocol on a simulated network and simulated disks. It is
 * deterministic, and one thread owns each instance.
 */
@NullMarked
package io.jangada.playground.cluster;

import org.jspecify.annotations.NullMarked;
