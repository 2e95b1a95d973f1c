package io.jangada.rules;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;
import org.junit.jupiter.params.provider.MethodSource;

import java.lang.module.ModuleDescriptor;
import java.lang.module.ModuleFinder;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** Each library module exports all of its API and none of its internals. */
final class ModuleDescriptorTest {
    /**
     * Spring Boot's jars are no modules, so the starter has no descriptor, and {@code sim} has none
     * either.
     */
    static Stream<String> modules() {
        return ProjectModule.WITH_API.stream().filter(module -> !module.matches("spring|sim"));
    }

    @ParameterizedTest
    @MethodSource("modules")
    void exportsExactlyTheApiPackages(String module) {
        ModuleDescriptor descriptor = descriptorOf(module);
        List<String> api =
                descriptor.packages().stream()
                        .filter(ArchitectureRules.INTERNAL_PACKAGE.asPredicate().negate())
                        .toList();

        assertThat(descriptor.exports())
                .filteredOn(export -> !export.isQualified())
                .extracting(ModuleDescriptor.Exports::source)
                .isNotEmpty()
                .containsExactlyInAnyOrderElementsOf(api);
    }

    @ParameterizedTest
    @FieldSource("io.jangada.rules.ProjectModule#WITHOUT_API")
    void partOfTheServerExportsOnlyToOtherParts(String module) {
        assertThat(descriptorOf(module).exports()).allMatch(ModuleDescriptor.Exports::isQualified);
    }

    private static ModuleDescriptor descriptorOf(String module) {
        Path classes = ProjectModule.folderOf(module).resolve("target/classes");
        return ModuleFinder.of(classes).find("io.jangada." + module).orElseThrow().descriptor();
    }
}
