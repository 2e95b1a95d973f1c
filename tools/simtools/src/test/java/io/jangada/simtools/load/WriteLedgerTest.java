package io.jangada.simtools.load;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.kv.Result;
import io.jangada.raft.Bytes;
import io.jangada.sim.world.Cluster;

import org.junit.jupiter.api.Test;

import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;

final class WriteLedgerTest {
    /** The ledger calls only {@link Cluster#report}, whose second argument is the sentence. */
    private static ViolationReporter reportingTo(List<String> violations) {
        ViolationReporter reporter = new ViolationReporter();
        reporter.connect(
                (Cluster<?>)
                        Proxy.newProxyInstance(
                                Cluster.class.getClassLoader(),
                                new Class<?>[] {Cluster.class},
                                (_, _, arguments) -> violations.add((String) arguments[1])));
        return reporter;
    }

    @Test
    void answerWithoutItsResultMustNameTheEntryOfTheWrite() {
        List<String> violations = new ArrayList<>();
        WriteLedger ledger = new WriteLedger(reportingTo(violations));
        WriteLedger.Write write = ledger.begin(Bytes.utf8("put"));
        write.onAttemptSent();
        ledger.onApplied(7, write.command, new Result.Done(2));

        write.onAttemptSent();
        write.onResultLost(7);
        assertThat(violations).isEmpty();

        write.onAttemptSent();
        write.onResultLost(8);
        assertThat(violations)
                .containsExactly("write 1 was reported as applied at entry 8, where it was not");
    }
}
