/**
 * The service behind {@code jangada raft}, its access control, and the library's part of a restore,
 * a verification and a forced new cluster.
 */
@NullMarked
package io.jangada.embedded.internal.admin;

import org.jspecify.annotations.NullMarked;
