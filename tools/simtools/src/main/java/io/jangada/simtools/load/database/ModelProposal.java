package io.jangada.simtools.load.database;

import io.jangada.database.Commands;
import io.jangada.kv.Command;
import io.jangada.kv.auth.AuthCommand;
import io.jangada.kv.auth.Caller;
import io.jangada.raft.Bytes;
import io.jangada.simtools.model.DatabaseModel;

/**
 * A proposal of the database workload: a command and its caller. Members get the encoded form, and
 * the model gets the objects.
 */
public sealed interface ModelProposal {
    /** More than any run stores, because the model has no quota. */
    long QUOTA_BYTES = 1L << 30;

    Bytes encode();

    DatabaseModel.Step applyTo(DatabaseModel model);

    record OfStore(Caller caller, Command command) implements ModelProposal {
        @Override
        public Bytes encode() {
            return Commands.encode(caller, command, QUOTA_BYTES);
        }

        @Override
        public DatabaseModel.Step applyTo(DatabaseModel model) {
            return model.apply(caller, command);
        }
    }

    record OfAuth(Caller caller, AuthCommand command) implements ModelProposal {
        @Override
        public Bytes encode() {
            return Commands.withCaller(caller, Commands.encode(command));
        }

        @Override
        public DatabaseModel.Step applyTo(DatabaseModel model) {
            return model.apply(caller, command);
        }
    }
}
