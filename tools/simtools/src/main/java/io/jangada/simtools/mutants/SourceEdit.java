package io.jangada.simtools.mutants;

/**
 * One text replacement that a mutant makes in one source file.
 *
 * @param file the file's path from the repository root
 * @param find text that must occur exactly once in the file
 * @param replacement the replacement
 */
public record SourceEdit(String file, String find, String replacement) {
    /** The module that the file belongs to. */
    String module() {
        return file.substring(0, Math.max(0, file.indexOf("/src/")));
    }
}
