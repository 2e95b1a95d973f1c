package io.jangada.e2e.clients;

import static io.jangada.e2e.clients.ClientsIT.CLUSTER;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.client.Client;
import io.jangada.e2e.support.EndToEndCluster;
import io.jangada.e2e.support.Strace;

import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;

/** Counts fsync calls to check that a majority has synced each write before it is acknowledged. */
abstract class FsyncCountCases {
    private static final int PUTS = 100;

    @BeforeAll
    static void requireTools() {
        Strace.require();
    }

    @Test
    void everySequentialPutIsSyncedByMajority() {
        List<Strace> traces = new ArrayList<>();
        for (int i = 0; i < EndToEndCluster.MEMBERS; i++) {
            traces.add(
                    Strace.attach(
                            CLUSTER.directory().resolve("strace" + i),
                            "-f",
                            "-c",
                            "-e",
                            "trace=fsync,fdatasync",
                            "-p",
                            Long.toString(CLUSTER.member(i).pid())));
        }
        Client client = CLUSTER.client(0);
        for (int i = 0; i < PUTS; i++) {
            client.put("forced", "value " + i);
        }
        List<Long> fsyncs = traces.stream().map(trace -> calls(trace.detach())).toList();
        System.out.println("fsyncs during " + PUTS + " sequential puts: " + fsyncs);
        // A member that lags may sync two puts together. The other two members have then synced the
        // first.
        assertThat(fsyncs.stream().mapToLong(count -> Math.min(count, PUTS)).sum())
                .as("fsyncs of all members, counting at most %d each: %s", PUTS, fsyncs)
                .isGreaterThanOrEqualTo(2 * PUTS);
    }

    /** Rows are: share of time, seconds, microseconds per call, calls, perhaps errors, name. */
    private static long calls(String table) {
        return table.lines()
                .filter(row -> row.endsWith(" fsync") || row.endsWith(" fdatasync"))
                .mapToLong(row -> Long.parseLong(row.strip().split(" +", -1)[3]))
                .sum();
    }
}
