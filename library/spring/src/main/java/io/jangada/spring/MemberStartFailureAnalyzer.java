package io.jangada.spring;

import org.springframework.boot.diagnostics.AbstractFailureAnalyzer;
import org.springframework.boot.diagnostics.FailureAnalysis;

/** Makes Boot print why the member did not start, in place of a stack trace. */
final class MemberStartFailureAnalyzer extends AbstractFailureAnalyzer<MemberStartException> {
    @Override
    protected FailureAnalysis analyze(Throwable rootFailure, MemberStartException cause) {
        return new FailureAnalysis(
                "The Raft member cannot start. " + cause.getMessage(),
                "Check the properties under %s, and the files and addresses that they name."
                        .formatted(cause.prefix()),
                cause);
    }
}
