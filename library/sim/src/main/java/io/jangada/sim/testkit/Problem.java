package io.jangada.sim.testkit;

/** The kinds of failure, each with its first line and its advice. {@code %s} names the culprit. */
enum Problem {
    SAME_INSTANCE(
            "The factory returns the same instance of %s each time.",
            "Each member needs its own instance in the initial state. Pass a constructor to"
                    + " Simulation.of, or a lambda that calls one."),
    SHARED_STATE(
            "%s is not deterministic: its instances share state.",
            "Keep the state in instance fields, not in a static field or in an object that the"
                    + " factory passes to every instance."),
    NOT_DETERMINISTIC(
            "%s is not deterministic: the same commands lead to different states.",
            Advice.DETERMINISM),
    RESULTS_DIFFER(
            "%s returns different results on different members for the same commands.",
            Advice.DETERMINISM),
    SNAPSHOT_BYTES(
            "%s writes different snapshot bytes for equal states.",
            "A member may download parts of one snapshot from several members, so their bytes must"
                    + " match. Write maps and sets in sorted order, and write no timestamp or"
                    + " random id."),
    SNAPSHOT_OMITS_STATE(
            "%s loses state in a snapshot: the snapshot omits it, or the restore does not load it.",
            "Write everything that commands change into the snapshot, and read all of it back."),
    RESTORE_KEEPS_STATE(
            "%s does not replace its old state when it restores a snapshot.",
            "A member that has fallen behind restores a snapshot into the instance that it already"
                    + " has. Clear or replace every field, and delete every stored row, first."),
    RESTORE_NEEDS_WHOLE_CHUNKS(
            "%s cannot restore a snapshot that arrives in other chunks than it wrote.",
            "Loader.take receives the bytes with any boundaries. Buffer them, or use"
                    + " Loader.whole."),
    SNAPSHOT_SHARES_STATE(
            "A snapshot of %s changes after it was captured, because it shares mutable state.",
            "A member reads a snapshot while it applies further commands. Capture a deep copy or"
                    + " an immutable view of the state."),
    SNAPSHOT_CHANGES_STATE(
            "%s changes its state when it takes a snapshot.",
            "Members take snapshots at different times, so taking one must change nothing."),
    WITHOUT_RESULT_DIFFERS(
            "%s.applyWithoutResult changes the state differently from apply.",
            "One member calls apply for a command and the others call applyWithoutResult. Let both"
                    + " call the same code to change the state."),
    MAINTAIN_CHANGES_STATE(
            "%s.maintain changes the replicated state.",
            "Members call maintain at different times. Make the change in a command instead."),
    APPLIED_CHANGES_STATE(
            "%s.applied changes the replicated state.",
            "Members call applied after batches of different sizes. Make the change in apply, and"
                    + " only publish it in applied."),
    APPLY_THROWS(
            "%s threw an exception.",
            "This would stop every member, and again after each restart. Report an invalid command"
                    + " in its result."),
    MACHINE_THROWS(
            "%s threw an exception.",
            "A member would stop, or would keep repeating a snapshot that has failed."),
    BROKEN_CONTRACT("%s breaks its contract.", ""),
    CODEC_ROUND_TRIP(
            "The result codec of %s does not return the result that it encoded.",
            "A client that retries a command receives the decoded result. Encode all of it."),
    CODEC_BYTES(
            "The result codec of %s writes different bytes for equal results.",
            "Encoded results are replicated state. Write maps and sets in sorted order, and write"
                    + " no timestamp or random id."),
    CODEC_THROWS(
            "The result codec of %s threw an exception.",
            "A client that retries this command would not get its result."),
    INVARIANT("The %s does not hold.", ""),
    TEST_THROWS("The %s threw an exception.", "The exception comes from the test's own code."),
    BAD_TEST("The %s cannot be used.", ""),
    DURABLE_MACHINE(
            "%s is a DurableStateMachine, so it needs a directory.",
            "Call Simulation.of(directory, factory), whose factory takes the path for one"
                    + " instance."),
    WRONG_POSITION(
            "%s.open returns a wrong position.",
            "Return the index and the term that commit has stored with the state, or Position.NONE"
                    + " for an empty one. Let flush write everything that was committed."),
    STORAGE_OMITS_STATE(
            "%s loses state in a restart: commit does not store it, or open does not load it.",
            "Store everything that commands change, also what you keep in fields."),
    POSITION_NOT_ATOMIC(
            "%s does not store its position atomically with its changes.",
            "After a crash the member applies the commands after the position again. Let apply only"
                    + " collect its changes, and let commit write them and the position in one"
                    + " transaction."),
    BATCH_SIZE_MATTERS(
            "The state of %s depends on how many commands it commits together.",
            "Let apply see the uncommitted changes of the commands before it. Neither commit nor"
                    + " applied may change the replicated state."),
    RESTORE_NOT_ATOMIC(
            "%s keeps a partial restore after a crash.",
            "Restore in the transaction that the next commit ends. Or delete the position first,"
                    + " and let open delete all rows if it finds none."),
    UNTESTED("The simulation tested too little of %s.", ""),
    JANGADA(
            "This is a bug in Jangada, not in %s.",
            "Please report it with this message and the settings of the simulation.");

    private static final class Advice {
        static final String DETERMINISM =
                "Look for a clock, random numbers, a static field, Object.hashCode, or iteration"
                        + " over a HashMap or HashSet whose keys have no hashCode of their own."
                        + " Put times and random values into the command.";
    }

    private final String headline;
    final String advice;

    Problem(String headline, String advice) {
        this.headline = headline;
        this.advice = advice;
    }

    /** Whether two instances differ although they received the same calls. */
    boolean isAboutDeterminism() {
        return this == SHARED_STATE || this == NOT_DETERMINISTIC || this == RESULTS_DIFFER;
    }

    String headline(String culprit) {
        return headline.replace("%s", culprit);
    }
}
