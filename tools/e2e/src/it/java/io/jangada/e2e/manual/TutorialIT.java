package io.jangada.e2e.manual;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.client.Client;
import io.jangada.client.Operation;
import io.jangada.client.Range;
import io.jangada.e2e.manual.ManualPage.Step;
import io.jangada.e2e.support.DiskTempDirFactory;
import io.jangada.e2e.support.TestProcess;
import io.jangada.testing.Await;
import io.jangada.testing.FreePorts;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Runs every command of docs/start/tutorial.md in the page's order, on free ports. */
@Tag("long")
final class TutorialIT {
    private static final String LEASE_ON_PAGE = "694d7a3c51e0b204";
    private static final String LEADER_ON_PAGE = "4102";

    private final int port = FreePorts.range(6);
    private final String firstEndpoint = "127.0.0.1:" + port;
    private final Deque<Step> remaining = new ArrayDeque<>();

    @Test
    void commandsPrintWhatThePageShows(@TempDir(factory = DiskTempDirFactory.class) Path folder)
            throws IOException {
        try (ManualPage page = new ManualPage("docs/start/tutorial.md", folder)) {
            remaining.addAll(page.steps());
            useFreePorts(page);
            page.export("ETCDCTL_COMMAND_TIMEOUT", Await.TIMEOUT.toSeconds() + "s");

            TestProcess demo = startCluster(page);
            runUpTo(page, "jangada watch");
            watch(page);
            runUpTo(page, "jangada lease grant");
            grantLease(page);
            runUpTo(page, "jangada lock");
            handOverLock(page);
            runUpTo(page, "kill");
            page.run(next("kill"));
            demo.awaitLine("exited with status 137");
            runUpTo(page, "jangada snapshot restore");

            demo.signal("TERM");
            assertThat(demo.awaitExit()).isZero();
            runUpTo(page, "jangada server");
            Step server = next("jangada server");
            page.awaitOutput(server, page.start(server));
            assertThat(remaining).isNotEmpty();
            remaining.forEach(page::run);
        }
    }

    private void useFreePorts(ManualPage page) {
        String clientUrl = "http://" + firstEndpoint;
        String peerUrl = "http://127.0.0.1:" + (port + 1);
        page.replace(":2379", ":" + port);
        page.replace(":22379", ":" + (port + 2));
        page.replace(":32379", ":" + (port + 4));
        page.replace("jangada demo", "jangada demo --port " + port);
        page.replace(
                "snapshot restore",
                "snapshot restore --initial-cluster default=%s --initial-advertise-peer-urls %s"
                        .formatted(peerUrl, peerUrl));
        page.replace(
                "jangada server",
                "jangada server --listen-client-urls %s --advertise-client-urls %s"
                                .formatted(clientUrl, clientUrl)
                        + " --listen-peer-urls "
                        + peerUrl);
    }

    private TestProcess startCluster(ManualPage page) {
        // Any member may win the first election.
        page.replace("process 4101", "process ...");
        page.replace("process " + LEADER_ON_PAGE + "  leader", "process ...");
        page.replace("process 4103", "process ...");
        Step step = next("jangada demo");
        TestProcess demo = page.start(step);
        page.awaitOutput(step, demo);
        page.replace(LEADER_ON_PAGE, find("process ([0-9]+)  leader", demo.log()));
        return demo;
    }

    private void watch(ManualPage page) {
        Step step = next("jangada watch");
        TestProcess watch = page.start(step);
        watch.awaitLine("PUT");
        page.run(next("jangada del"));
        page.awaitOutput(step, watch);
        watch.closeWithChildren();
    }

    private void grantLease(ManualPage page) {
        page.replace(LEASE_ON_PAGE, "...");
        String granted = page.run(next("jangada lease grant"));
        page.replace(LEASE_ON_PAGE, find("lease ([0-9a-f]+) granted", granted));
    }

    private void handOverLock(ManualPage page) {
        Step first = next("jangada lock");
        TestProcess holder = page.start(first);
        page.awaitOutput(first, holder);

        Step second = next("jangada lock");
        TestProcess waiter = page.start(second);
        try (Client client = Client.connect(firstEndpoint).withTimeout(Await.TIMEOUT)) {
            Operation.Get queue = Operation.Get.of(Range.prefix("jobs/report/"));
            Await.sparingly("the second lock waits", () -> client.get(queue).count() == 2);
        }
        assertThat(waiter.log()).isEmpty();

        // The process ignores Ctrl-C's SIGINT if the tests run in a shell's background.
        holder.signal("TERM");
        assertThat(waiter.awaitExit()).isZero();
        page.assertOutput(second, waiter.log());
    }

    private void runUpTo(ManualPage page, String command) {
        while (!remaining.element().command().startsWith(command)) {
            page.run(remaining.remove());
        }
    }

    private Step next(String command) {
        assertThat(remaining.element().command()).startsWith(command);
        return remaining.remove();
    }

    private static String find(String pattern, String output) {
        Matcher found = Pattern.compile(pattern).matcher(output);
        assertThat(found.find()).as("%s in %s", pattern, output).isTrue();
        return found.group(1);
    }
}
