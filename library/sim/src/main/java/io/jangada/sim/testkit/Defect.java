package io.jangada.sim.testkit;

import org.jspecify.annotations.Nullable;

/** One thing that is wrong. It is thrown to end a run, and its message is the evidence. */
final class Defect extends RuntimeException {
    private static final long serialVersionUID = 1;

    final Problem problem;

    /** The state machine, method or part of the test that the first line names. */
    final String culprit;

    final String evidence;

    Defect(Problem problem, String culprit, String evidence) {
        this(problem, culprit, evidence, null);
    }

    Defect(Problem problem, String culprit, String evidence, @Nullable Throwable cause) {
        super(evidence, cause, false, false);
        this.problem = problem;
        this.culprit = culprit;
        this.evidence = evidence;
    }

    String headline() {
        return problem.headline(culprit);
    }

    /** Returns this defect with one more line of evidence, unless that is empty. */
    Defect with(String more) {
        return more.isEmpty()
                ? this
                : new Defect(problem, culprit, evidence + "\n" + more, getCause());
    }

    /** Whether {@code other} shows the same bug, perhaps with other commands. */
    boolean isLike(Defect other) {
        return problem == other.problem
                && culprit.equals(other.culprit)
                && causeType().equals(other.causeType());
    }

    private String causeType() {
        Throwable cause = getCause();
        return cause == null ? "" : cause.getClass().getName();
    }
}
