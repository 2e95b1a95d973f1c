package io.jangada.simtools.storage;

/** Ends a scripted case in which a rule was broken. The message starts with the rule's id. */
final class CaseFailure extends RuntimeException {
    private static final long serialVersionUID = 1;

    CaseFailure(String rule, String sentence) {
        super(rule + " " + sentence, null, false, false);
    }
}
