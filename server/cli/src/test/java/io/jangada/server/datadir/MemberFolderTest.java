package io.jangada.server.datadir;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.jangada.cli.TestCommands;
import io.jangada.client.Client;
import io.jangada.server.config.StartupException;
import io.jangada.server.support.CommandResult;
import io.jangada.server.support.TestMember;
import io.jangada.testing.FreePorts;

import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * Does to {@code member/} what etcd's runbooks do. Each directory has one key, which names it:
 * "data" is the member's, "older" an earlier copy of that, "twin" from another cluster with the
 * same flags, and "restored" from a backup.
 */
@Tag("long")
final class MemberFolderTest {
    private static final String PEER_URL = "http://127.0.0.1:" + FreePorts.free();

    /**
     * Shell functions: "take" copies a template, and "as050" and "as070" give it the layout of
     * those releases.
     */
    private static final String FUNCTIONS =
            """
            take() { cp -a "$TEMPLATES/$1" .; }
            as050() {
              rm $1/member/cluster
              mv $1/member/cluster.copy $1/cluster
              rm -r $1/member/wal $1/member/snap $1/member/placeholders
              if [ -d $1/member/store ]; then mv $1/member/store $1; fi
            }
            as070() {
              ln -s member/store $1/store
              mv $1/member/cluster.copy $1/cluster
            }
            """;

    @TempDir private static Path templates;
    @TempDir private Path folder;

    @BeforeAll
    static void createTemplates() throws Exception {
        try (TestMember member = start(templates.resolve("data"));
                Client client = member.client().build()) {
            client.put("restored", "");
            try (OutputStream backup = Files.newOutputStream(templates.resolve("backup.db"))) {
                String _ =
                        client.snapshot(
                                "http://127.0.0.1:" + member.address().getPort(),
                                null,
                                (bytes, _) -> bytes.writeTo(backup));
            }
            client.delete("restored");
            client.put("older", "");
        }
        shell(templates, "cp -a data older");
        for (String name : List.of("data", "twin")) {
            try (TestMember member = start(templates.resolve(name));
                    Client client = member.client().build()) {
                client.delete("older");
                client.put(name, "");
            }
        }
        restore(templates.resolve("restored"));
    }

    @BeforeEach
    void takeData() throws Exception {
        shell(folder, "take data");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    ''       | rm -r data/member/*
                    restored | take restored; mv data/member old; mv restored/member data
                    older    | take older; rm -r data/member; mv older/member data
                    data     | mv data old; mkdir data; ln -s ../old/member data
                    twin     | take twin; as050 data; rm -r data/member; mv twin/member data
                    """)
    void servesWhatTheFolderHolds(String expected, String commands) throws Exception {
        shell(folder, commands);
        assertServes(expected);
    }

    /** The cases for "data" are copies that mangle the link, and a crash while the store moves. */
    @Tag("slow")
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    restored | take restored; rm -r data/*; cp -r restored/member data
                    restored | take restored; as050 data; rm -r data/member; mv restored/* data
                    twin     | take twin; as070 data; echo >data/alarm; rm -r data/member; mv twin/member data
                    twin     | take twin; mv data/member old; ln -s ../twin/member data
                    data     | as070 data; mv data old; cp -rL old data
                    data     | as070 data; rm data/store
                    data     | as070 data; rm data/store; printf member/store >data/store
                    data     | as050 data; mv data/store data/member
                    data     | as050 data; mv data/store disk; ln -s ../disk data/store
                    data     | mv data/member/store data
                    """)
    void verifiesAndServesWhatTheFolderHolds(String expected, String commands) throws Exception {
        shell(folder, commands);
        run("verify", folder.resolve("data").toString());
        assertServes(expected);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {"true | true", "as050 data | mv data/replaced-1/* data"})
    void folderThatWasRenamedComesBack(String layout, String outerFilesReturn) throws Exception {
        shell(folder, layout + "; mv data/member data/member.bak");
        assertServes("");
        shell(folder, "rm -r data/member; mv data/member.bak data/member; " + outerFilesReturn);
        assertServes("data");
    }

    @Test
    void restoresIntoADirectoryWhoseFolderWasDeleted() throws Exception {
        shell(folder, "rm -r data/member");
        restore(folder.resolve("data"));
        assertServes("restored");
    }

    @Test
    void linkToAStoreThatIsMissingIsNamed() throws Exception {
        shell(folder, "mv data/member/store disk; ln -s ../mounted data/store");
        String cause = "is a link whose target is missing";
        assertThat(TestCommands.run("verify", folder + "/data").out())
                .contains(cause)
                .endsWith("damaged\n");
        assertThatThrownBy(() -> assertServes("data")).hasMessageContaining(cause);

        shell(folder, "mv disk mounted");
        assertServes("data");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    cp -r restored/member data                                | move the whole folder away   | rm -r data/member; mv restored/member data
                    as050 restored; rm -r data/member; mv restored/member data | put those files beside it | mv data/member restored; rm -r data; mv restored data
                    rm -r data; mv restored/member data                       | rename it to DIR/member   | mv data member; mkdir data; mv member data
                    """)
    void adviceOfARefusalWorks(String mistake, String advice, String remedy) throws Exception {
        shell(folder, "take restored; " + mistake);
        assertThatThrownBy(() -> assertServes("restored"))
                .isInstanceOf(StartupException.class)
                .hasMessageContaining(advice);

        shell(folder, remedy);
        assertServes("restored");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    rm -r $D/wal $D/snap                       | To start empty    | mv $D old            | ''
                    rm -rf $D/wal/* $D/snap/*                  | To keep this data | rm $D/placeholders   | data
                    mv $D/wal $D/wal.bak                       | deleted or moved  | mv $D/wal.bak $D/wal | data
                    mv $D/wal $D/snap .; mv $R/wal $R/snap $D  | was replaced      | mv $D/wal $D/snap $R; mv $D old; mv $R $D | restored
                    rm -r $D/*; mv $R/wal $R/snap $D           | but no data       | mv $D/wal $D/snap $R; rm -r $D; mv $R $D  | restored
                    """)
    void walAndSnapAreNotTakenForTheData(
            String runbook, String advice, String remedy, String expected) throws Exception {
        String names = "D=data/member; R=restored/member; ";
        shell(folder, names + "take restored; " + runbook);
        assertThatThrownBy(() -> assertServes(expected))
                .isInstanceOf(StartupException.class)
                .hasMessageContaining(advice);

        shell(folder, names + remedy);
        assertServes(expected);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "echo >wal",
                "echo >placeholders",
                "rm wal placeholders; mv snap/placeholder snap/placeholder.new"
            })
    void damagedOrUnfinishedPlaceholdersAreWrittenAgain(String damage) throws Exception {
        shell(folder.resolve("data/member"), damage);
        assertServes("data");
        for (String name : List.of("wal", "snap/placeholder", "placeholders")) {
            assertThat(folder.resolve("data/member/" + name))
                    .hasSameTextualContentAs(templates.resolve("data/member/" + name));
        }
    }

    @Tag("slow")
    @Test
    void refusesAnOlderCopyThatWasMergedIntoTheFolder() throws Exception {
        for (int start = 0; start < 3; start++) {
            assertServes("data"); // Each start writes a segment that the copy lacks.
        }
        shell(folder, "take older; cp -r older/member data");
        assertThatThrownBy(() -> assertServes("older"))
                .isInstanceOf(StartupException.class)
                .hasMessageContaining("move the whole folder away");
    }

    @ParameterizedTest
    @ValueSource(strings = {"true", "rm -r data/member"})
    void backupCopiedToSnapDbGetsTheCommandThatRestoresIt(String first) throws Exception {
        shell(
                folder,
                first
                        + "; take backup.db; mkdir -p data/member/snap; mv backup.db"
                        + " data/member/snap/db");
        String refusal =
                catchThrowableOfType(StartupException.class, () -> assertServes("restored"))
                        .userMessage();

        run(refusal.replaceFirst(".*`jangada (.*)`.*", "$1").split(" ", -1));
        shell(folder, "rm -r data; mv data.jangada data");
        assertServes("restored");
    }

    @Test
    void restoreFromSnapDbSaysHowToGetABackup() {
        assertThat(
                        TestCommands.run(
                                        "snapshot",
                                        "restore",
                                        folder + "/data/member/snap/db",
                                        "--data-dir=" + folder + "/new")
                                .err())
                .contains("jangada snapshot save");
    }

    private void assertServes(String expected) throws Exception {
        try (TestMember member = start(folder.resolve("data"));
                Client client = member.client().build()) {
            for (String key : List.of("data", "older", "twin", "restored")) {
                assertThat(client.get(key).isPresent()).as(key).isEqualTo(key.equals(expected));
            }
        }
    }

    private static TestMember start(Path data) throws Exception {
        return TestMember.start(
                data,
                "--listen-peer-urls=" + PEER_URL,
                "--initial-advertise-peer-urls=" + PEER_URL,
                "--initial-cluster=default=" + PEER_URL);
    }

    private static void restore(Path data) {
        run(
                "snapshot",
                "restore",
                templates + "/backup.db",
                "--data-dir=" + data,
                "--initial-advertise-peer-urls=" + PEER_URL,
                "--initial-cluster=default=" + PEER_URL);
    }

    private static void run(String... arguments) {
        CommandResult result = TestCommands.run(arguments);
        assertThat(result.exit()).as("%s", result).isZero();
    }

    private static void shell(Path directory, String commands) throws Exception {
        ProcessBuilder builder = new ProcessBuilder("sh", "-ec", FUNCTIONS + commands);
        builder.environment().put("TEMPLATES", templates.toString());
        Process shell = builder.directory(directory.toFile()).redirectErrorStream(true).start();
        String output = new String(shell.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(shell.waitFor()).as(output).isZero();
    }
}
