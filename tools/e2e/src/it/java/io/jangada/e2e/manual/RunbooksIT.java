package io.jangada.e2e.manual;

import static org.assertj.core.api.Assertions.assertThat;

import static java.util.stream.Collectors.joining;

import io.jangada.e2e.manual.ManualPage.Step;
import io.jangada.e2e.support.DiskTempDirFactory;
import io.jangada.e2e.support.JangadaCommand;
import io.jangada.e2e.support.TestProcess;
import io.jangada.e2e.support.TestProcess.ExitResult;
import io.jangada.testing.Await;
import io.jangada.testing.FreePorts;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.stream.IntStream;

/**
 * Runs the commands of the main runbooks in docs/operate as they are written, and does what the
 * text between them says. Only addresses and IDs are replaced, and a member's name and directory
 * where a page says "on each host".
 */
@Tag("long")
final class RunbooksIT {
    private static final List<String> NAMES = List.of("a", "b", "c");
    private static final List<String> IDS_ON_PAGE =
            List.of("8211f1d0f64f3269", "91bc3c398fb3c146", "fd422379fda50e48");

    private final List<Integer> ports = FreePorts.free(2 * NAMES.size());
    private final List<TestProcess> members = new ArrayList<>();
    private final List<ManualPage> pages = new ArrayList<>();
    private final Map<String, String> ids = new HashMap<>();

    @TempDir(factory = DiskTempDirFactory.class)
    private Path folder;

    @AfterEach
    void stopProcesses() {
        pages.forEach(ManualPage::close);
        members.forEach(TestProcess::close);
    }

    @Test
    void findsAndReplacesALostMember() throws IOException {
        startCluster(3);
        members.get(2).close();

        ManualPage troubleshooting = page("troubleshooting.md");
        Queue<Step> checks = steps(troubleshooting, "First checks");
        troubleshooting.repeat(checks.remove());
        troubleshooting.run(checks.remove());
        assertThat(checks).isEmpty();

        ManualPage page = page("members.md");
        Queue<Step> steps = steps(page, "Replace a member");
        Step list = steps.remove();
        page.assertOutput(list, sortedByName(page.execute(list).out()));
        page.repeat(steps.remove()); // remove
        page.run(steps.remove()); // mv
        page.repeat(steps.remove()); // add
        Step server = steps.remove();
        page.awaitOutput(server, page.start(server));
        page.run(steps.remove()); // health
        assertThat(steps).isEmpty();

        assertThat(client(2, "get", "greeting", "--consistency=s").out()).contains("hello");
    }

    @Test
    void restoresABackupOnEveryMember() throws IOException {
        startCluster(3);
        ManualPage page = page("backup.md");
        page.steps("Back up").forEach(page::run);
        assertThat(client(0, "put", "greeting", "after the backup").status()).isZero();
        members.forEach(TestProcess::close);

        Queue<Step> steps = steps(page, "Restore");
        Step move = steps.remove();
        Step restore = steps.remove();
        Step server = steps.remove();
        List<TestProcess> restored = new ArrayList<>();
        for (int i = 0; i < NAMES.size(); i++) {
            ManualPage host = onHost(i, page("backup.md"));
            host.run(move);
            host.run(restore);
            restored.add(host.start(server));
        }
        restored.forEach(member -> page.awaitOutput(server, member));
        assertThat(steps).isNotEmpty();
        steps.forEach(page::run);
    }

    @Test
    void recoversFromALostQuorum() throws IOException {
        startCluster(3);
        members.get(1).close();
        members.get(2).close();
        ManualPage backup = page("backup.md");
        backup.steps("Backups without a quorum").forEach(backup::run);
        members.getFirst().signal("TERM");
        assertThat(members.getFirst().awaitExit()).isZero();

        ManualPage page = page("recovery.md");
        page.export("ETCDCTL_ENDPOINTS", "");
        Queue<Step> steps = steps(page, "Recover from a lost quorum");
        page.run(steps.remove(), 1); // the advice
        String remaining = page.run(steps.remove());
        page.run(steps.remove()); // mv
        Step server = steps.remove();
        page.awaitOutput(server, page.start(server));
        assertThat(steps).isEmpty();

        String add =
                remaining
                        .lines()
                        .filter(line -> line.contains("member add b"))
                        .findAny()
                        .orElseThrow();
        page.export("ETCDCTL_ENDPOINTS", clientAddress(0));
        page.run(new Step("", add, "Member ... added to cluster ...\n..."));
        startMember(
                        1,
                        "a=http://%s,b=http://%s".formatted(peerAddress(0), peerAddress(1)),
                        "--initial-cluster-state=existing")
                .awaitLine("ready to serve client requests");
        assertThat(client(1, "get", "greeting").out()).contains("hello");
        assertThat(client(1, "put", "greeting", "again").status()).isZero();
    }

    @Test
    void freesAStoreThatHasReachedItsQuota() throws IOException {
        startCluster(1, "--quota-backend-bytes=4000000");
        String value = "x".repeat(100_000);
        for (int key = 1; key < 40; key++) {
            assertThat(client(0, "put", "/logs/" + key, value).status()).isZero();
        }
        assertThat(client(0, "put", "/logs/40", value).out()).contains("database space exceeded");
        members.getFirst().awaitLine("raised alarm NOSPACE");

        ManualPage page = page("limits.md");
        page.steps("The store has reached its quota").forEach(page::run);

        assertThat(client(0, "put", "/logs/40", value).status()).isZero();
    }

    /** Starts the first members of the pages' cluster, and puts the key that the pages read. */
    private void startCluster(int size, String... flags) {
        String founders =
                IntStream.range(0, size)
                        .mapToObj(i -> NAMES.get(i) + "=http://" + peerAddress(i))
                        .collect(joining(","));
        for (int i = 0; i < size; i++) {
            startMember(i, founders, flags);
        }
        members.forEach(member -> member.awaitLine("ready to serve client requests"));
        assertThat(client(0, "put", "greeting", "hello").status()).isZero();
        Await.sparingly(
                "all members have published their client URLs",
                () -> !client(0, "member", "list").out().contains(", ,"));
        for (String line : client(0, "member", "list").out().lines().toList()) {
            ids.put(IDS_ON_PAGE.get(NAMES.indexOf(column(line, 2))), column(line, 0));
        }
    }

    private TestProcess startMember(int i, String founders, String... flags) {
        String name = NAMES.get(i);
        List<String> command = new ArrayList<>(JangadaCommand.server());
        command.add("--name=" + name);
        command.add("--data-dir=" + folder.resolve(name + ".jangada"));
        command.add("--listen-client-urls=http://" + clientAddress(i));
        command.add("--advertise-client-urls=http://" + clientAddress(i));
        command.add("--listen-peer-urls=http://" + peerAddress(i));
        command.add("--initial-advertise-peer-urls=http://" + peerAddress(i));
        command.add("--initial-cluster=" + founders);
        command.addAll(List.of(flags));
        members.add(TestProcess.start(folder.resolve(name + members.size() + ".log"), command));
        return members.getLast();
    }

    /** Reads a page, with this cluster's addresses and IDs in the place of the example's. */
    private ManualPage page(String name) throws IOException {
        ManualPage page = new ManualPage("docs/operate/" + name, folder);
        pages.add(page);
        for (int i = 0; i < NAMES.size(); i++) {
            page.replace("10.0.0." + (i + 1) + ":2379", clientAddress(i));
            page.replace("10.0.0." + (i + 1) + ":2380", peerAddress(i));
        }
        ids.forEach(page::replace);
        return page;
    }

    /** Turns the commands that a page shows for member a into those of another member. */
    private ManualPage onHost(int member, ManualPage page) {
        String name = NAMES.get(member);
        page.replace("--name a", "--name " + name);
        page.replace("a.jangada", name + ".jangada");
        page.replace("a.old", name + ".old");
        page.replace("-urls http://10.0.0.1:2379", "-urls http://" + clientAddress(member));
        page.replace("-urls http://10.0.0.1:2380", "-urls http://" + peerAddress(member));
        return page;
    }

    private static Queue<Step> steps(ManualPage page, String heading) {
        return new ArrayDeque<>(page.steps(heading));
    }

    /** The list is sorted by ID, and the IDs follow from this test's ports. */
    private static String sortedByName(String memberList) {
        return memberList
                .lines()
                .sorted(Comparator.comparing((String line) -> column(line, 2)))
                .collect(joining("\n"));
    }

    private static String column(String line, int index) {
        return line.split(",", -1)[index].strip();
    }

    private ExitResult client(int member, String... arguments) {
        List<String> all = new ArrayList<>(List.of("--endpoints", clientAddress(member)));
        all.addAll(List.of(arguments));
        return JangadaCommand.runClient(all.toArray(String[]::new));
    }

    private String clientAddress(int member) {
        return "127.0.0.1:" + ports.get(2 * member);
    }

    private String peerAddress(int member) {
        return "127.0.0.1:" + ports.get(2 * member + 1);
    }
}
