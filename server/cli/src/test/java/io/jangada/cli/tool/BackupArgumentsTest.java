package io.jangada.cli.tool;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.cli.TestCommands;
import io.jangada.server.support.CommandResult;

import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/** The argument errors of {@code backup} and {@code snapshot restore --from}. */
final class BackupArgumentsTest {
    @TempDir private Path folder;

    /** In a line, {@code @} stands for a folder that holds only the empty target {@code t}. */
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    backup                                                               | needs a subcommand
                    backup list                                                          | --from
                    backup list --from=                                                  | is neither a directory nor
                    backup list --from ftp://host/path                                   | is neither a directory nor
                    backup list --from @/t                                               | holds no continuous backup
                    backup verify --from @/t                                             | holds no continuous backup
                    backup verify --from @/t --max-age 10                                | a positive duration
                    backup verify --from @/t --max-age 0s                                | a positive duration
                    backup export --from @/t @/f                                         | holds no continuous backup
                    backup export --from @/t                                             | <file>
                    backup export --from @/t @/f --to-time 2030-01-31T12:00:00           | a time with a zone
                    backup export --from @/t @/f --to-time 2030-01-31T12:00Z --to-revision 2 | not both
                    backup export --from @/t @/f --to-revision 0                         | must be a positive integer
                    diff @/t @/t                                                         | holds no continuous backup
                    diff @/f @/t                                                         | no file or directory that exists
                    backup list --from --backup-key-file=@/f                             | needs an argument: --from
                    backup list --from @/t --from @/f                                    | takes one value
                    backup list --from @/t --endpoints h:1 --cacert @/f                  | holds no continuous backup
                    --cacert @/f --cert @/f --key @/f backup verify --from @/t           | holds no continuous backup
                    backup --user u --command-timeout 1s export --from @/t @/f           | holds no continuous backup
                    backup list --from @/t -w json                                       | unknown shorthand flag
                    certificates @/f --cacert @/f                                        | unknown flag: --cacert
                    backup list --from @/t @/f                                           | unexpected argument
                    snapshot restore --from @/t                                          | holds no continuous backup
                    snapshot restore --from=                                             | is neither a directory nor
                    snapshot restore --from @/t --to-time 2030-01-31T12:00:00            | a time with a zone
                    snapshot restore --from @/t --to-time 2030-01-31T12:00Z --to-revision 2 | not both
                    snapshot restore --from @/t --to-revision x                          | must be a positive integer
                    snapshot restore @/f --to-revision 2                                 | need --from
                    snapshot restore @/f --to-time 2030-01-31T12:00:00Z                  | need --from
                    snapshot restore @/f --from @/t                                      | either a backup file or --from
                    """)
    void namesTheMistakeAndLeavesNoFile(String line, String message) throws IOException {
        Path target = Files.createDirectory(folder.resolve("t"));
        String whole = line.startsWith("snapshot") ? line + " --data-dir @/data" : line;
        CommandResult result =
                TestCommands.run(
                        Stream.of(whole.split(" "))
                                .map(word -> word.replace("@", folder.toString()))
                                .toArray(String[]::new));

        assertThat(result.err()).contains(message).hasLineCount(1);
        assertThat(result.exit()).isEqualTo(line.startsWith("diff") ? 2 : 1);
        assertThat(folder.toFile().list()).containsExactly("t");
        assertThat(target).isEmptyDirectory();
    }
}
