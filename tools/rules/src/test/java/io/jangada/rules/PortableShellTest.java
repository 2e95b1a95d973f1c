package io.jangada.rules;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.List;
import java.util.regex.Pattern;

/**
 * Rejects known constructs that macOS lacks, with its bash 3.2 and BSD tools, in the scripts behind
 * the README's commands. It reads the text and runs nothing. A line that is safe all the same ends
 * in a comment that starts with {@code portable:} and gives the reason.
 */
final class PortableShellTest {
    private static final Pattern NEWER_BASH =
            anyOf(
                    "\\b(globstar|lastpipe|inherit_errexit|mapfile|readarray|coproc)\\b",
                    "\\b(BASHPID|EPOCHSECONDS|EPOCHREALTIME|SRANDOM)\\b",
                    "\\b(declare|local|typeset|readonly)( -\\w+)* -\\w*[Aglnu]",
                    "\\$\\{\\w+(\\[[^]]*])?([,^]|@\\w|:\\d+:-\\d)",
                    "\\$\\{\\w+\\[-\\d",
                    "\\|&|&>>|;&|\\[ (! )?-v |\\bwait -[nfp]|%\\(.*\\)T| \\{\\w+}[<>]",
                    "\\bread [^;|]*-(N|t ?\\d*\\.)");

    private static final Pattern GNU_TOOL =
            anyOf(
                    "(^|[;|&(]|\\b(then|do|if|exec) ) *(nproc|timeout|tac|realpath|setsid)[ )]",
                    "\\b(sha256sum|md5sum|stdbuf|shuf|numfmt)\\b",
                    "\\b(readlink -[fem]|stat -c|(date|touch) -d|sed -[iuz]|grep -\\w*P)",
                    "\\b(xargs( -\\w+)* -d|head -n -|date .*%N|find .* -printf)",
                    "\\b(cp|mv|rm|ln|mkdir|mktemp|sed|tail|head|date|stat|xargs) --\\w");

    /** Under {@code set -u}, bash before 4.4 fails on the expansion of an empty array. */
    private static final Pattern UNGUARDED_ARRAY =
            Pattern.compile("(?<!\\+\"?)\\$\\{(\\w+)\\[[@*]]}");

    @ParameterizedTest
    @ValueSource(
            strings = {
                "jangada",
                "tools/build-clone.sh",
                "check",
                "tools/checks/changes.sh",
                "tools/checks/maven.sh",
                "tools/checks/parts.sh",
                "tools/checks/reports.sh"
            })
    void scriptUsesNothingThatMacOsLacks(String path) {
        assertThat(violations(SourceTree.read(ProjectModule.root().resolve(path)))).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "shopt -s globstar",
                "mapfile -t a",
                "declare -A a",
                "local -r -n a=b",
                "echo ${a,,}",
                "echo ${a[-1]}",
                "echo $BASHPID",
                "a |& b",
                "wait -n",
                "read -t 0.1 a",
                "a=()\necho \"${a[@]}\"",
                "read -ra a\necho \"${a[*]}\"",
                "a=$(nproc)",
                "sha256sum a",
                "sed -i s/a/b/ c",
                "find . -printf %p",
                "tail --pid 1"
            })
    void rejectsConstruct(String script) {
        assertThat(violations(script)).hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "a=()\necho ${a[@]+\"${a[@]}\"} ${#a[@]}",
                "a=(b)\necho \"${a[@]}\"",
                "# mapfile",
                "a=$(nproc) # portable: only on Linux"
            })
    void acceptsConstruct(String script) {
        assertThat(violations(script)).isEmpty();
    }

    private static List<String> violations(String script) {
        return script.lines()
                .filter(line -> !line.strip().startsWith("#") && !line.contains("# portable: "))
                .filter(line ->
                        NEWER_BASH.matcher(line).find()
                                || GNU_TOOL.matcher(line).find()
                                || expandsEmptyArray(line, script))
                .toList();
    }

    /** An array may be empty if the script ever empties it, or fills it from input or a glob. */
    private static boolean expandsEmptyArray(String line, String script) {
        return UNGUARDED_ARRAY
                .matcher(line)
                .results()
                .map(array -> array.group(1))
                .map(name ->
                        anyOf("\\b" + name + "=\\((\\)|[^ )]*\\*)", "read -\\w*a " + name + "\\b"))
                .anyMatch(emptied -> emptied.matcher(script).find());
    }

    private static Pattern anyOf(String... alternatives) {
        return Pattern.compile(String.join("|", alternatives));
    }
}
