/**
 * Keeps the members equal to the pods of a StatefulSet. {@link io.jangada.kubernetes.ClusterEntry}
 * runs before a member starts, {@link io.jangada.kubernetes.MembershipReconciler} while it runs,
 * and {@link io.jangada.kubernetes.ClusterExit} before it stops.
 */
@NullMarked
package io.jangada.kubernetes;

import org.jspecify.annotations.NullMarked;
