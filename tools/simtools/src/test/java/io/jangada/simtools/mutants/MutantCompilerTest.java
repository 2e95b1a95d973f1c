package io.jangada.simtools.mutants;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;

@Tag("long")
class MutantCompilerTest {
    @TempDir Path folder;

    /** {@code KnownMutantsTest} compiles them too, but also runs them. */
    @Test
    @Tag("slow")
    void everyMutantCompiles() throws IOException, InvalidMutantException {
        int checked = 0;
        try (MutantCompiler compiler =
                new MutantCompiler(
                        MutantCatalogueTest.ROOT, System.getProperty("java.class.path"))) {
            for (Mutant mutant : MutantCatalogue.read(MutantCatalogueTest.ROOT)) {
                compiler.check(mutant);
                checked++;
            }
        }
        assertThat(checked).isGreaterThan(35);
    }

    @Test
    void mutatedLoaderSeesChangeAndUnmutatedLoaderDoesNot()
            throws IOException, InvalidMutantException, ReflectiveOperationException {
        FakeRepository repository = FakeRepository.in(folder);
        try (MutantCompiler compiler = repository.compiler()) {
            Path classes = compiler.compile(FakeRepository.mutant("", FakeRepository.limit("4")));
            try (URLClassLoader mutated = compiler.loader(classes);
                    URLClassLoader unchanged = compiler.loader(null)) {
                assertThat(limit(mutated, "demo.Rule")).isEqualTo(4);
                assertThat(limit(mutated, "demo.User")).isEqualTo(4);
                assertThat(limit(unchanged, "demo.Rule")).isEqualTo(3);
                assertThat(limit(unchanged, "demo.User")).isEqualTo(3);
            }
        }
    }

    private static Object limit(ClassLoader loader, String type)
            throws ReflectiveOperationException {
        return loader.loadClass(type).getMethod("limit").invoke(null);
    }

    /** Not even the calling simulator is visible inside a loader. */
    @Test
    void loadersShareOnlyTheJdk() throws IOException, ReflectiveOperationException {
        FakeRepository repository = FakeRepository.in(folder);
        try (MutantCompiler compiler = repository.compiler();
                URLClassLoader one = compiler.loader(null);
                URLClassLoader other = compiler.loader(null)) {
            Class<?> first = one.loadClass(MutantEngine.SIM.entryClassName());
            Class<?> second = other.loadClass(MutantEngine.SIM.entryClassName());
            assertThat(first).isNotSameAs(second);
            first.getField("calls").setInt(null, 7);
            assertThat(second.getField("calls").getInt(null)).isZero();
            assertThat(one.loadClass("java.util.List")).isSameAs(java.util.List.class);
            assertThatThrownBy(() -> one.loadClass(MutantRunner.class.getName()))
                    .isInstanceOf(ClassNotFoundException.class);
        }
    }

    @Test
    void compilesAffectedModuleAndDeletesDirectoryOnClose()
            throws IOException, InvalidMutantException {
        FakeRepository repository = FakeRepository.in(folder);
        Path classes;
        try (MutantCompiler compiler = repository.compiler()) {
            classes = compiler.compile(FakeRepository.mutant("", FakeRepository.limit("4")));
            assertThat(classes.resolve("demo/Rule.class")).exists();
            assertThat(classes.resolve("demo/User.class")).exists();
            assertThat(classes.resolve("io")).doesNotExist();
        }
        assertThat(classes.getParent()).doesNotExist();
        assertThat(repository.classes().resolve("demo/Rule.class")).exists();
    }

    @Test
    void compilesSingleFileUnlessItsSignatureChanges()
            throws IOException, InvalidMutantException, ReflectiveOperationException {
        SourceEdit inside = new SourceEdit(FakeRepository.RULE, "return LIMIT;", "return 9;");
        SourceEdit outside = new SourceEdit(FakeRepository.RULE, "int twice()", "long twice()");
        try (MutantCompiler compiler = FakeRepository.in(folder).compiler()) {
            Path classes = compiler.compile(FakeRepository.mutant("", inside));
            assertThat(classes.resolve("demo/User.class")).doesNotExist();
            try (URLClassLoader mutated = compiler.loader(classes)) {
                assertThat(limit(mutated, "demo.Rule")).isEqualTo(9);
            }
            assertThat(
                            compiler.compile(FakeRepository.mutant("", outside))
                                    .resolve("demo/User.class"))
                    .exists();
        }
    }

    @Test
    void rejectsMutantThatDoesNotCompile() throws IOException {
        FakeRepository repository = FakeRepository.in(folder);
        try (MutantCompiler compiler = repository.compiler()) {
            assertThatThrownBy(() ->
                            compiler.compile(
                                    FakeRepository.mutant("", FakeRepository.limit("four"))))
                    .isInstanceOf(InvalidMutantException.class)
                    .hasMessageContaining("mutant M1 does not compile")
                    .hasMessageContaining("Rule.java");
            assertThatThrownBy(() ->
                            compiler.check(FakeRepository.mutant("", FakeRepository.limit("four"))))
                    .isInstanceOf(InvalidMutantException.class)
                    .hasMessageContaining("mutant M1 does not compile");
        }
        assertThat(Files.exists(repository.root().resolve("target"))).isFalse();
    }
}
