package io.jangada.bench;

import io.jangada.bench.cluster.EtcdOption;
import io.jangada.bench.cluster.RunDirectory;
import io.jangada.bench.report.BenchOutput;
import io.jangada.bench.report.Figure;
import io.jangada.bench.rows.BenchRun;
import io.jangada.bench.rows.Row;
import io.jangada.bench.rows.Settings;
import io.jangada.bench.rows.TargetTable;

import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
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
        selection.allSettings().forEach(setting -> spec.addOption(setting.toArgument()));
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
        List<Figure> figures = new ArrayList<>();
        List<String> failures =
                new BenchRun(rows, settings, folder)
                        .measure((_, ofRow, _) -> figures.addAll(ofRow));
        if (!figures.isEmpty()) {
            // The table is Markdown, so it is UTF-8 whatever the locale.
            System.out.writeBytes(TargetTable.markdown(figures).getBytes(StandardCharsets.UTF_8));
            System.out.flush();
        }
        failures.forEach(BenchOutput::progress);
        return failures.isEmpty() ? 0 : 1;
    }
}
