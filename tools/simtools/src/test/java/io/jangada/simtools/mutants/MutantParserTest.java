package io.jangada.simtools.mutants;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

import java.util.List;

class MutantParserTest {
    private static final String HEAD =
            """
            title: something is wrong
            breaks: M1, bug 2
            killer: I9, L1
            engine: sim power cut
            """;

    @Test
    void parsesHeaderAndEdits() throws InvalidMutantException {
        String text =
                HEAD
                        + """
                        seed: 17

                        @@ raft/A.java
                        ---
                            one();
                            two();
                        +++
                            two();
                        ---
                        three
                        +++

                        @@ node/B.java
                        ---
                        four
                        +++
                        five
                        """;
        assertThat(MutantParser.parse("M1", text))
                .isEqualTo(
                        new Mutant(
                                "M1",
                                "something is wrong",
                                "M1, bug 2",
                                List.of("I9", "L1"),
                                MutantEngine.SIM,
                                "power cut",
                                17,
                                List.of(
                                        new SourceEdit(
                                                "raft/A.java", "one();\n    two();", "two();"),
                                        new SourceEdit("raft/A.java", "three", ""),
                                        new SourceEdit("node/B.java", "four", "five"))));
    }

    @Test
    void rejectsMalformedFiles() {
        String edit = "\n@@ a/A.java\n---\nfind\n+++\nput\n";

        String incomplete = "a replacement needs @@ PATH, ---, a text to find and +++";
        assertRejected(HEAD, "it has no edits");

        assertRejected(HEAD.replace("title", "tittle") + edit, "unknown header line \"tittle:");
        assertRejected(HEAD.replaceFirst("title.*\n", "") + edit, "the header title is missing");
        assertRejected(HEAD + "title: again\n" + edit, "title is given twice");
        assertRejected(HEAD.replace("I9", "I99") + edit, "I99 is not a known invariant");
        assertRejected(HEAD.replace("sim", "slim") + edit, "slim is not a known engine");
        assertRejected(HEAD + "seed: many\n" + edit, "many is not a valid seed");
        assertRejected(HEAD + "\nstray\n" + edit, "unexpected line \"stray\"");
        assertRejected(HEAD + "\n---\nfind\n+++\nput\n", incomplete);
        assertRejected(HEAD + "\n@@ a/A.java\n---\nfind\n", incomplete);
        assertRejected(HEAD + "\n@@ a/A.java\n+++\nput\n", incomplete);
        assertRejected(HEAD + "\n@@ a/A.java\n---\n+++\nput\n", incomplete);
    }

    private static void assertRejected(String text, String message) {
        assertThatThrownBy(() -> MutantParser.parse("M1", text))
                .isInstanceOf(InvalidMutantException.class)
                .hasMessageContaining("mutant M1: " + message);
    }
}
