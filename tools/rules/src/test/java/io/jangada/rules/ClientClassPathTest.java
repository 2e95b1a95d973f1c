package io.jangada.rules;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import org.junit.jupiter.api.Test;

/** The module cli compiles against the server, but the launcher gives those jars only to tools. */
final class ClientClassPathTest {
    @Test
    void clientCommandsUseNoClassOfTheServer() {
        noClasses()
                .that()
                .resideOutsideOfPackage("io.jangada.cli.tool..")
                .and()
                .doNotHaveSimpleName("SnapshotTraining")
                .should()
                .dependOnClassesThat()
                .haveNameMatching("io\\.jangada\\.(?!(cli|client|api|tls)\\.).*")
                .check(ProjectModule.CLI.classes());
    }
}
