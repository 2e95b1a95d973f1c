package io.jangada.bench;

import io.jangada.bench.faults.Fault;
import io.jangada.bench.faults.FaultSandbox;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

import java.io.IOException;
import java.util.List;

/** The {@code bench faults} command. */
@Command(
        name = "faults",
        description = {
            "Counts the seconds in which a client fails while one member is sick.",
            "Each disk or network fault lasts 15 s, in three members of Jangada and in three",
            "of etcd. etcd's Go client knows all endpoints, and makes 20 puts and 20",
            "linearizable gets a second, with a deadline of 2 s. All rows take 10 minutes.",
            "",
            "Needs root on Linux, and Debian's etcd-server, golang-go,",
            "golang-etcd-server-dev, iproute2, nftables, strace and util-linux. It runs in",
            "namespaces of its own, and leaves only the logs."
        })
final class FaultsCommand extends BenchCommand {
    @Option(
            names = "--row",
            paramLabel = "NAME",
            split = ",",
            description = "Run only these of ${COMPLETION-CANDIDATES} (default: all).")
    List<Fault> faults = List.of(Fault.values());

    @Override
    void run() throws IOException, InterruptedException {
        FaultSandbox.requirePrerequisites();
        FaultSandbox.run(folder.create(), faults);
    }
}
