/**
 * The Raft consensus protocol as a deterministic state machine, without I/O, threads or clocks.
 *
 * <p>{@code io.jangada.node} is its <em>driver</em>: the code that feeds the core and carries out
 * its outputs.
 *
 * <h2>Usage</h2>
 *
 * <p>Create a {@link Raft} from the state on disk. This is the first start of a server in a cluster
 * of three:
 *
 * <pre>{@code
 * Members members = Members.of(new ServerId(1), new ServerId(2), new ServerId(3));
 * Start start = Start.of(
 *     new ServerId(1), members, HardState.INITIAL, Entries.none(1), 1, random.nextLong());
 * Raft raft = new Raft(start, Settings.of(100, 1000), random::nextLong, Probes.NONE);
 * }</pre>
 *
 * <p>Then, on one thread, pass every event to {@link Raft#step} and process the outputs in order:
 *
 * <pre>{@code
 * for (Output output : raft.step(input)) {
 *     switch (output) {
 *         case Output.SaveHardState save -> ... // fsync it, then step HardStatePersisted
 *         case Output.Append append -> ...      // fsync them, then step LogPersisted
 *         case Output.Send send -> ...          // attach the payloads and send it
 *         case Output.Commit commit -> ...      // apply the entries, then step Applied
 *         case Output.ReadReady read -> ...     // serve it once readIndex is applied
 *         ...
 *     }
 * }
 * }</pre>
 *
 * <p>Step {@link Input.Tick} several times per heartbeat interval, {@link Input.Receive} for each
 * message from a peer, and {@link Input.Propose} or {@link Input.Read} for client requests.
 *
 * <p>Disk writes may complete asynchronously. The core holds back every message that depends on a
 * write until the driver reports it durable, so the driver can send each message at once. The core
 * knows only the term and size of an entry; the driver keeps the payload.
 *
 * <h2>Reading the source</h2>
 *
 * <p>Start with {@link Input}, {@link Output} and {@code Message}, and then {@link Raft}, which
 * dispatches them. {@code RaftState} and {@code RoleState} hold the state. The protocol is in
 * {@code ElectionRules}, {@code FollowerRules}, {@code ReplicationRules}, {@code ReadRules}, {@code
 * TransferRules}, {@code MembershipRules} and {@code RepairRules}, which build on {@code RaftLog},
 * {@code Quorum} and {@code RaftTimers}. {@code DESIGN.md} describes the invariants and the
 * encoding, and {@code DIVERGENCE.md} lists the departures from the Raft thesis.
 *
 * <p>Internal to Jangada: not exported, and outside the compatibility promise.
 */
@NullMarked
package io.jangada.raft.internal;

import org.jspecify.annotations.NullMarked;
