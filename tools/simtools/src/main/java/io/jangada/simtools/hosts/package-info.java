/**
 * Runs real {@code RaftHost}s on simulated disks, threads and links, while an operator creates,
 * moves and deletes their groups. Start with {@link io.jangada.simtools.hosts.HostOperator}.
 */
@NullMarked
package io.jangada.simtools.hosts;

import org.jspecify.annotations.NullMarked;
