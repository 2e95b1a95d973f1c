package io.jangada.simtools.backup;

/**
 * A broken check of docs/reference/rules.md. It is an error, so that the uploader does not catch
 * it.
 */
public final class BackupViolation extends AssertionError {
    private static final long serialVersionUID = 1;

    final String rule;

    BackupViolation(String rule, String sentence) {
        super(sentence);
        this.rule = rule;
    }

    public static void require(boolean condition, String rule, String otherwise) {
        if (!condition) {
            throw new BackupViolation(rule, otherwise);
        }
    }
}
