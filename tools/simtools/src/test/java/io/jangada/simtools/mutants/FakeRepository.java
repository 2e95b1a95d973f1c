package io.jangada.simtools.mutants;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

import javax.tools.ToolProvider;

/**
 * A compiled miniature repository, with a tiny product and a tiny engine, for testing the mutation
 * tools.
 */
record FakeRepository(Path root, Path classes) {
    static final String RULE = "library/raft/src/main/java/demo/Rule.java";

    private static final String RULE_TEXT =
            """
            package demo;

            public class Rule {
                public static final int LIMIT = 3;

                public static int limit() {
                    return LIMIT;
                }

                static int twice() {
                    return LIMIT + LIMIT;
                }
            }
            """;

    private static final String USER_TEXT =
            """
            package demo;

            public class User {
                public static int limit() {
                    return Rule.LIMIT;
                }
            }
            """;

    private static final String TRIAL_TEXT =
            """
            package io.jangada.simtools.seed;

            public class ENTRY_POINT {
                public static int calls;
                private static final java.util.Set<String> SEEN = new java.util.HashSet<>();

                public static String run(String family, long first, int seeds) {
                    calls++;
                    if (family.equals("throws")) {
                        throw new IllegalStateException("out of order");
                    }
                    for (long seed = first; seed < first + seeds; seed++) {
                        if (demo.User.limit() == 3 && !SEEN.add(family + seed)) {
                            throw new IllegalStateException("seed " + seed + " runs twice");
                        }
                        if (demo.User.limit() != 3 && seed >= 5) {
                            return "I8 seed " + seed + ": the limit is " + demo.User.limit();
                        }
                    }
                    return family.equals("noisy") ? "I5 seed " + first + ": alarm" : null;
                }
            }
            """;

    static FakeRepository in(Path folder) throws IOException {
        Path root = folder.resolve("root");
        Path classes = Files.createDirectories(folder.resolve("classes of all"));
        write(root.resolve(RULE), RULE_TEXT);
        write(root.resolve("library/raft/src/main/java/demo/User.java"), USER_TEXT);
        String entry = MutantEngine.SIM.entryClassName();
        Path engine =
                root.resolve("tools/simtools/src/main/java/" + entry.replace('.', '/') + ".java");
        write(
                engine,
                TRIAL_TEXT.replace("ENTRY_POINT", entry.substring(entry.lastIndexOf('.') + 1)));
        int failed =
                ToolProvider.getSystemJavaCompiler()
                        .run(
                                null,
                                null,
                                null,
                                "-d",
                                classes.toString(),
                                root.resolve(RULE).toString(),
                                root.resolve("library/raft/src/main/java/demo/User.java")
                                        .toString(),
                                engine.toString());
        if (failed != 0) {
            throw new IllegalStateException("the tiny product does not compile");
        }
        return new FakeRepository(root, classes);
    }

    private static void write(Path file, String text) throws IOException {
        Files.createDirectories(file.getParent());
        Files.writeString(file, text);
    }

    MutantCompiler compiler() throws IOException {
        return new MutantCompiler(root, classes.toString());
    }

    static Mutant mutant(String argument, SourceEdit... edits) {
        return mutant(MutantEngine.SIM, argument, 0, edits);
    }

    static Mutant mutant(MutantEngine engine, String argument, long seed, SourceEdit... edits) {
        return new Mutant(
                "M1", "another limit", "M1", List.of("I8"), engine, argument, seed, List.of(edits));
    }

    static SourceEdit limit(String to) {
        return new SourceEdit(RULE, "LIMIT = 3;", "LIMIT = " + to + ";");
    }
}
