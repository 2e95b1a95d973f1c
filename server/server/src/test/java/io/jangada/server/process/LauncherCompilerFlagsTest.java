package io.jangada.server.process;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.io.BufferedReader;
import java.io.IOException;
import java.lang.reflect.Method;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/** The JVM ignores a compiler command for a method that a later JDK has renamed. */
final class LauncherCompilerFlagsTest {
    private static final String SCRIPT =
            """
            source ../../jangada
            flags=()
            add_compiler_flags
            printf '%s\\n' "${flags[@]}"
            """;

    private static final Pattern METHOD = Pattern.compile("CompileCommand=\\w+,([\\w.]+)::(\\w+)");

    @Test
    void compilerCommandsNameMethodsOfThisJdk() throws IOException, ClassNotFoundException {
        List<MatchResult> methods =
                flags().stream().flatMap(flag -> METHOD.matcher(flag).results()).toList();

        assertThat(methods).isNotEmpty();
        for (MatchResult method : methods) {
            assertThat(Class.forName(method.group(1)).getDeclaredMethods())
                    .extracting(Method::getName)
                    .contains(method.group(2));
        }
    }

    private static List<String> flags() throws IOException {
        ProcessBuilder bash = new ProcessBuilder("/bin/bash", "-c", SCRIPT, "test");
        bash.environment().clear();
        try (BufferedReader output = bash.redirectErrorStream(true).start().inputReader()) {
            return output.lines().toList();
        }
    }
}
