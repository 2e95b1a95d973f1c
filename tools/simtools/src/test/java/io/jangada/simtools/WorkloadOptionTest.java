package io.jangada.simtools;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.jangada.sim.seed.Family;
import io.jangada.sim.world.Coverage;
import io.jangada.sim.world.World;
import io.jangada.simtools.load.DatabaseCase;
import io.jangada.simtools.seed.WorkloadKind;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.file.Path;

final class WorkloadOptionTest {
    @SuppressWarnings("SystemOut")
    private static String outputOf(String... arguments) {
        PrintStream before = System.out;
        ByteArrayOutputStream output = new ByteArrayOutputStream();
        System.setOut(new PrintStream(output, true, UTF_8));
        try {
            assertThat(Main.run(arguments)).isZero();
        } finally {
            System.setOut(before);
        }
        return output.toString(UTF_8);
    }

    @Test
    void mixRunsDatabaseWorkloadByDefault(@TempDir Path folder) {
        String progress = folder.resolve("progress.json").toString();
        assertThat(outputOf("sim", "--from", "73", "--seeds", "1", "--progress", progress))
                .contains("database: watch events delivered", "database cases reached: ");
    }

    @Test
    void seedOfTheMixSwitchesASubsystemOn(@TempDir Path folder) {
        String progress = folder.resolve("progress.json").toString();
        assertThat(outputOf("sim", "--from", "11", "--seeds", "1", "--progress", progress))
                .contains("database cases reached: ", "runs of sim --backup");
        assertThat(outputOf("sim", "--backup", "--seed", "11", "--progress", progress))
                .contains("runs of sim --backup")
                .doesNotContain("database");
    }

    @Test
    void optionSelectsOneWorkload() {
        assertThat(outputOf("sim", "--seed", "73", "--workload", "database").lines())
                .singleElement()
                .asString()
                .startsWith("seed 73 (database workload): ");
    }

    @Test
    void rejectsUnknownWorkloadAndCombinationWithMutants() {
        assertThat(Main.run("sim", "--workload", "queue")).isOne();
        assertThat(Main.run("sim", "--workload", "database", "--mutant", "D1")).isOne();
    }

    @Test
    void twoHundredSeedsOfMixMustReachEveryDurableCase() {
        Coverage coverage = new Coverage();
        World.Run run = new World.Run(1, null, 1, 1, 1, 1, 1, 1, coverage);
        SeedStatistics sums = new SeedStatistics();
        for (int seed = 0; seed < 200; seed++) {
            sums.add(run, 1);
        }
        assertThat(CoverageChecks.checkCases(sums, Family.MIX, WorkloadKind.DURABLE)).isOne();
        WorkloadKind.DURABLE.durableCases().forEach(each -> coverage.count(each.label()));
        sums.add(run, 1);
        assertThat(CoverageChecks.checkCases(sums, Family.MIX, WorkloadKind.DURABLE)).isZero();
    }

    @Test
    void thousandSeedsOfMixMustReachEveryDatabaseCase() {
        Coverage coverage = new Coverage();
        World.Run run = new World.Run(1, null, 1, 1, 1, 1, 1, 1, coverage);
        SeedStatistics sums = new SeedStatistics();
        for (int seed = 0; seed < 1000; seed++) {
            sums.add(run, 1);
        }
        assertThat(CoverageChecks.checkCases(sums, Family.MIX, WorkloadKind.DATABASE)).isOne();
        DatabaseCase.labels().forEach(coverage::count);
        sums.addCases(run);
        assertThat(CoverageChecks.checkCases(sums, Family.MIX, WorkloadKind.DATABASE)).isZero();
    }
}
