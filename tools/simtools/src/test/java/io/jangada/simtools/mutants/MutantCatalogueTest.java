package io.jangada.simtools.mutants;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

class MutantCatalogueTest {
    /** Tests run in the directory of their module. */
    static final Path ROOT = Path.of("../..").toAbsolutePath().normalize();

    @Test
    void everyMutantApplies() throws IOException, InvalidMutantException {
        List<Mutant> mutants = MutantCatalogue.read(ROOT);
        for (Mutant mutant : mutants) {
            assertThat(MutantCatalogue.mutatedSources(ROOT, mutant)).as(mutant.id()).isNotEmpty();
        }
        assertThat(mutants).extracting(Mutant::id).contains("M1", "M22", "X1", "X9", "bug-14");
        assertThat(mutants).hasSizeGreaterThan(35);
    }

    /** Every rule that a mutant breaks must be in the list of rules, or be a mutant itself. */
    @Test
    void everyMutantCitesDocumentedRules() throws IOException, InvalidMutantException {
        String rules = Files.readString(ROOT.resolve("docs/contributing/rules.md"));
        for (Mutant mutant : MutantCatalogue.read(ROOT)) {
            for (String rule : mutant.breaks().split(", ", -1)) {
                String cell = "| " + rule.replace("bug ", "") + " | ";
                boolean isMutant =
                        Files.exists(ROOT.resolve(MutantCatalogue.FOLDER).resolve(rule + ".txt"));
                assertThat(isMutant || rules.contains(cell)).as(mutant.id() + ": " + cell).isTrue();
            }
            assertThat(mutant.breaks()).contains(mutant.id().replace("-", " "));
        }
    }

    @Test
    void sortsMutantsByPrefixAndNumber(@TempDir Path folder)
            throws IOException, InvalidMutantException {
        Path mutants = Files.createDirectories(folder.resolve(MutantCatalogue.FOLDER));
        String text = "title: t\nbreaks: b\nkiller: I1\nengine: sim\n\n@@ A.java\n---\na\n+++\nb\n";
        for (String id : List.of("bug-10", "X2", "M10", "bug-9", "M9")) {
            Files.writeString(mutants.resolve(id + ".txt"), text);
        }
        Files.writeString(mutants.resolve("README.md"), "no mutant");
        assertThat(MutantCatalogue.read(folder))
                .extracting(Mutant::id)
                .containsExactly("M9", "M10", "X2", "bug-9", "bug-10");
    }

    @Test
    void appliesEditsToOneFileInOrder(@TempDir Path folder)
            throws IOException, InvalidMutantException {
        FakeRepository repository = FakeRepository.in(folder);
        Mutant mutant =
                FakeRepository.mutant(
                        "",
                        FakeRepository.limit("4"),
                        new SourceEdit(FakeRepository.RULE, "LIMIT + LIMIT", "LIMIT"));
        assertThat(
                        MutantCatalogue.mutatedSources(repository.root(), mutant)
                                .get(FakeRepository.RULE))
                .contains("LIMIT = 4;", "return LIMIT;\n    }\n}")
                .doesNotContain("LIMIT + LIMIT");
        assertThat(repository.root().resolve(FakeRepository.RULE)).content().contains("LIMIT = 3;");
    }

    @Test
    void rejectsEditsThatDoNotMatch(@TempDir Path folder) throws IOException {
        FakeRepository repository = FakeRepository.in(folder);
        assertRejected(
                repository,
                new SourceEdit(FakeRepository.RULE, "LIMIT = 5", "LIMIT = 4"),
                "does not contain the text");
        assertRejected(
                repository,
                new SourceEdit(FakeRepository.RULE, "LIMIT", "MAX"),
                "has more than one occurrence of the text LIMIT");
        assertRejected(
                repository,
                new SourceEdit(FakeRepository.RULE, "LIMIT = 3", "LIMIT = 3"),
                "would not be changed");
        assertRejected(
                repository,
                new SourceEdit("raft/Gone.java", "LIMIT", "MAX"),
                "raft/Gone.java is not a file");
    }

    private static void assertRejected(FakeRepository repository, SourceEdit edit, String message) {
        assertThatThrownBy(() ->
                        MutantCatalogue.mutatedSources(
                                repository.root(), FakeRepository.mutant("", edit)))
                .isInstanceOf(InvalidMutantException.class)
                .hasMessageContaining("mutant M1: ")
                .hasMessageContaining(message);
    }
}
