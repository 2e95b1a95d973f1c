/**
 * Keeps the members equal to the pods of a StatefulSet. {@link
 * io.jangada.server.kubernetes.ClusterEntry} runs before a member starts, {@link
 * io.jangada.server.kubernetes.MembershipReconciler} while it runs, and {@link
 * io.jangada.server.kubernetes.ClusterExit} before it stops.
 */
@NullMarked
package io.jangada.server.kubernetes;

import org.jspecify.annotations.NullMarked;
