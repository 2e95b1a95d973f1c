/**
 * End-to-end tests with real member processes, real sockets and the real {@code etcdctl}.
 *
 * <p>{@code TestProcess} is one process and {@code EndToEndCluster} is three members. {@code
 * WriteLoad} writes and records the outcomes, and {@code WriteAudit} compares them with the
 * members' data. Read these first; each test is then one scenario.
 */
@NullMarked
package io.jangada.e2e;

import org.jspecify.annotations.NullMarked;
