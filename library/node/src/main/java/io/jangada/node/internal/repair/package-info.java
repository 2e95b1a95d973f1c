/**
 * Repairs damaged entries and a lost or damaged state from peers, on the Raft thread. Start at
 * {@code RepairCoordinator}. The rules are in {@code protocol}, and the messages in {@code wire}.
 */
@NullMarked
package io.jangada.node.internal.repair;

import org.jspecify.annotations.NullMarked;
