/**
 * What an administrator runs on the library's members: the commands of {@code jangada raft}, and
 * the library's part of a restore, a verification and a forced new cluster.
 */
@NullMarked
package io.jangada.embedded.internal.admin;

import org.jspecify.annotations.NullMarked;
