package io.jangada.rules;

/** One violation of a source rule. Lines are numbered from 1. */
record RuleViolation(String file, int line, String message) {
    @Override
    public String toString() {
        return file + ":" + line + ": " + message;
    }
}
