package io.jangada.bench.cluster;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Path;

final class ChildJvmTest {
    @TempDir Path directory;

    static final class FailingChild {
        private FailingChild() {}

        public static void main(String[] arguments) {
            if (arguments.length == 0) {
                throw new IllegalStateException("uncaught");
            }
            ChildJvm.fail(new IOException(arguments[0]));
        }
    }

    @Test
    void reportsTheWholeReason() {
        assertThatThrownBy(() -> new ChildJvm("child", directory, FailingChild.class, "two\nlines"))
                .hasMessage("child failed: java.io.IOException: two lines");
    }

    @Test
    void reportsAnUncaughtExceptionInsteadOfItsLastFrame() {
        assertThatThrownBy(() -> new ChildJvm("child", directory, FailingChild.class))
                .hasMessageContainingAll("exited with code 1", "IllegalStateException: uncaught");
    }
}
