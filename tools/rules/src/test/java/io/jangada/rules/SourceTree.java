package io.jangada.rules;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/** Lists the text files of the repository, without build output, libraries and editor files. */
final class SourceTree {
    private static final Set<String> SKIPPED_DIRECTORIES =
            Set.of("target", "node_modules", ".git", ".jangada", ".idea", ".vscode", ".settings");
    private static final Pattern TEXT =
            Pattern.compile(".*\\.(java|md|xml|txt|proto|properties|sh)|(.*/)?(check|jangada|run)");

    private SourceTree() {}

    /** Returns the sorted paths relative to {@code root}, with forward slashes. */
    static List<String> files(Path root) {
        List<String> files = new ArrayList<>();
        SimpleFileVisitor<Path> collect =
                new SimpleFileVisitor<>() {
                    @Override
                    public FileVisitResult preVisitDirectory(
                            Path folder, BasicFileAttributes attributes) {
                        boolean included =
                                !SKIPPED_DIRECTORIES.contains(String.valueOf(folder.getFileName()));
                        return included ? FileVisitResult.CONTINUE : FileVisitResult.SKIP_SUBTREE;
                    }

                    @Override
                    public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
                        String path = root.relativize(file).toString();
                        if (attributes.isRegularFile() && TEXT.matcher(path).matches()) {
                            files.add(path);
                        }
                        return FileVisitResult.CONTINUE;
                    }
                };
        try {
            Files.walkFileTree(root, collect);
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
        return files.stream().sorted().toList();
    }

    static String read(Path file) {
        try {
            return Files.readString(file);
        } catch (IOException failure) {
            throw new UncheckedIOException("cannot read " + file, failure);
        }
    }
}
