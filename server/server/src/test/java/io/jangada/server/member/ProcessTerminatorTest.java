package io.jangada.server.member;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.frontend.memory.MemoryBudget;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.nio.channels.ClosedChannelException;

/** The last log line of a member that stops after a fatal error. */
final class ProcessTerminatorTest {
    @Test
    void explainsDiskFailureWithTheNextStep() {
        assertThat(
                        ProcessTerminator.explain(
                                MemoryBudget.ofJvm(),
                                "force of segment-1 failed",
                                new IOException("Input/output error")))
                .startsWith("force of segment-1 failed: Input/output error; check the disk")
                .endsWith("; then restart the member");
        assertThat(
                        ProcessTerminator.explain(
                                MemoryBudget.ofJvm(),
                                "write failed",
                                new IOException("No space left on device")))
                .contains("; free space");
        assertThat(
                        ProcessTerminator.explain(
                                MemoryBudget.ofJvm(), "write failed", new ClosedChannelException()))
                .startsWith("write failed: closed channel; check the disk");
    }

    @Test
    void replacesClassNameOfQuotedExceptionWithItsLocation() {
        Throwable broken = new IllegalStateException("two\nleaders");
        assertThat(
                        ProcessTerminator.explain(
                                MemoryBudget.ofJvm(),
                                "an invariant does not hold: " + broken,
                                broken))
                .startsWith(
                        "an invariant does not hold: two leaders; this is unexpected (at "
                                + getClass().getSimpleName()
                                + ".java:");
    }

    @Test
    void leavesSelfExplanatoryReasonUnchanged() {
        assertThat(ProcessTerminator.explain(MemoryBudget.ofJvm(), "stopped", null))
                .isEqualTo("stopped");
        assertThat(
                        ProcessTerminator.explain(
                                MemoryBudget.ofJvm(),
                                "stopped: why; do this",
                                new IllegalStateException("why")))
                .isEqualTo("stopped: why; do this");
    }

    @Test
    void outOfMemoryNamesTheSetting() {
        assertThat(
                        ProcessTerminator.explain(
                                MemoryBudget.ofJvm(),
                                "out of memory",
                                new OutOfMemoryError("Java heap space")))
                .startsWith("out of memory: Java heap space; ")
                .contains("--memory-budget-bytes");
    }
}
