package io.jangada.bench;

import io.jangada.bench.cluster.EtcdOption;
import io.jangada.bench.cluster.RunDirectory;
import io.jangada.bench.report.BenchOutput;
import io.jangada.bench.report.Figure;
import io.jangada.bench.rows.BenchRun;
import io.jangada.bench.rows.Flag;
import io.jangada.bench.rows.Row;
import io.jangada.bench.rows.Settings;
import io.jangada.bench.rows.TargetChart;
import io.jangada.bench.rows.TargetResults;
import io.jangada.bench.rows.TargetTable;

import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;

/** Entry point of the benchmarks. Each subcommand is one of the {@link Selections}. */
public final class Main implements Callable<Integer> {
    private final Selection selection;
    private final RunDirectory folder = new RunDirectory();
    private final EtcdOption etcd = new EtcdOption();
    private final CommandSpec spec = CommandSpec.wrapWithoutInspection(this);

    private Main(Selection selection) {
        this.selection = selection;
        spec.name(selection.name()).mixinStandardHelpOptions(true);
        spec.addMixin("folder", CommandSpec.forAnnotatedObject(folder));
        spec.addMixin("etcd", CommandSpec.forAnnotatedObject(etcd));
        spec.usageMessage().description(selection.description().split("\n", -1));
        spec.usageMessage().footer(selection.footer().split("\n", -1));
        selection.allSettings().forEach(setting -> spec.add(setting.toArgument()));
    }

    public static void main(String[] arguments) {
        System.exit(commandLine().execute(arguments));
    }

    static CommandLine commandLine() {
        CommandLine line = new CommandLine(new Main(Selections.DEFAULT).spec);
        Selections.SUBCOMMANDS.forEach(
                each -> line.addSubcommand(each.name(), new Main(each).spec));
        line.addSubcommand(new AllCommand());
        return line.setExecutionExceptionHandler((failed, command, _) -> {
            command.getErr().println("bench: " + failed.getMessage());
            return 1;
        });
    }

    /** Returns the settings of a command line, whose arguments are separated by spaces. */
    static Settings settingsOf(String arguments) {
        CommandSpec parsed =
                commandLine()
                        .parseArgs(arguments.split(" ", -1))
                        .asCommandLineList()
                        .getLast()
                        .getCommandSpec();
        return Settings.validate(((Main) parsed.userObject()).selection.allSettings(), parsed);
    }

    /** Measures and prints the results. An exception becomes a message and exit code 1. */
    @Override
    public Integer call() throws IOException, InterruptedException {
        Settings settings = Settings.validate(selection.allSettings(), spec);
        etcd.apply();
        List<Row> rows = selection.select(settings);
        TargetResults results = new TargetResults(settings.file(Flag.RESULTS));
        if (settings.isOn(Flag.REPORT)) {
            if (results.figures().isEmpty()) {
                throw new IllegalArgumentException(
                        "--report needs a --results file from an earlier run");
            }
            report(results.figures(), settings);
            return 0;
        }
        List<String> failures =
                new BenchRun(rows, settings, folder)
                        .measure((row, figures, _) -> results.put(row, figures));
        report(results.figures(), settings);
        failures.forEach(BenchOutput::progress);
        return failures.isEmpty() ? 0 : 1;
    }

    private static void report(List<Figure> figures, Settings settings) throws IOException {
        if (figures.isEmpty()) {
            return;
        }
        // The table is for a Markdown file, so it is UTF-8 whatever the locale.
        System.out.writeBytes(TargetTable.markdown(figures).getBytes(StandardCharsets.UTF_8));
        System.out.flush();
        Path chart = settings.file(Flag.CHART);
        if (chart != null) {
            Files.writeString(
                    chart, TargetChart.svg(figures.stream().filter(Figure::hasPeer).toList()));
        }
    }
}
