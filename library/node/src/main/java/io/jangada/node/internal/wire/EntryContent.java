package io.jangada.node.internal.wire;

import io.jangada.raft.Bytes;
import io.jangada.raft.Members;

import org.jspecify.annotations.Nullable;

/** What a log entry means. {@link EntryCodec} reads it from a payload, and writes it. */
public sealed interface EntryContent
        permits EntryContent.NoOp,
                EntryContent.Configuration,
                EntryContent.Proposed,
                EntryContent.MalformedFragment,
                Fragment,
                NodeCommand {
    /** The first entry of a leader's term. */
    record NoOp() implements EntryContent {}

    record Configuration(Members members) implements EntryContent {}

    /** A whole proposal, from one entry or joined from {@link Fragment}s. */
    sealed interface Proposed extends EntryContent {
        ProposalId id();
    }

    /** A command of the state machine, outside any session. */
    record Command(ProposalId id, Bytes command) implements Proposed {}

    /** {@code command} is null if it is malformed. Its id still counts as used. */
    record InSession(ProposalId id, @Nullable SessionCommand command) implements Proposed {}

    /** No member proposes this, and every member drops it alike. */
    record MalformedFragment() implements EntryContent {}
}
