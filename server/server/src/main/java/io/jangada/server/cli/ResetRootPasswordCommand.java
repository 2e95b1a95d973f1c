package io.jangada.server.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.jangada.embedded.internal.host.DataDirectory;
import io.jangada.kv.auth.AuthStore;
import io.jangada.node.storage.Disk;
import io.jangada.node.storage.FileDisk;
import io.jangada.server.config.StartupException;
import io.jangada.server.datadir.DirectoryCopy;
import io.jangada.server.datadir.RootPasswordFile;
import io.jangada.server.datadir.ServerDirectory;
import io.jangada.server.etcd.auth.PasswordHasher;

import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Unmatched;

import java.io.ByteArrayOutputStream;
import java.io.Console;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;

/**
 * {@code jangada reset-root-password DIR}: has a stopped member set root's password when it starts.
 */
@Command(
        name = "reset-root-password",
        description = {
            "Sets a new password for the user root, without the old one. Run it on the data"
                    + " directory of one stopped member: when that member starts, the whole cluster"
                    + " takes the password.",
            "Prompts for the password, or reads it from the first line of standard input."
        },
        footer = "Exit status: 0 if the request was saved; 1 otherwise.",
        mixinStandardHelpOptions = true)
@SuppressWarnings("SystemOut")
public final class ResetRootPasswordCommand implements Callable<Integer> {
    /** The default of {@code --bcrypt-cost}. */
    private static final int BCRYPT_COST = 10;

    private static final int LINE_BYTES_MAX = 1024;

    @Parameters(paramLabel = "DIR", description = "Data directory of a stopped member.")
    private Path directory = Path.of("");

    /** The parser's own error would print what may be a password. */
    @Unmatched private List<String> unmatched = new ArrayList<>();

    @Override
    public Integer call() {
        try {
            reset();
            return 0;
        } catch (StartupException failure) {
            System.err.println("jangada: " + failure.userMessage());
            return 1;
        }
    }

    private void reset() throws StartupException {
        if (!unmatched.isEmpty()) {
            throw new StartupException(
                    "reset-root-password takes only a directory; give the password at the prompt or"
                            + " on standard input");
        }
        String replacedHash = readRootHash();
        String newHash = PasswordHasher.hash(readPassword(), BCRYPT_COST);
        RootPasswordFile file = new RootPasswordFile(directory);
        try (Disk disk = FileDisk.open(directory.resolve(DataDirectory.MEMBER))) {
            disk.lock("a reset of root's password");
            file.write(new RootPasswordFile.Request(newHash, replacedHash));
        } catch (IOException failed) {
            throw new ServerDirectory(directory).unusable(failed);
        }
        System.out.println(
                "saved the hash in "
                        + file.path()
                        + "; start the member, which then sets root's password in the whole"
                        + " cluster");
    }

    private String readRootHash() throws StartupException {
        try (DirectoryCopy copy =
                DirectoryCopy.open(directory, SnapshotCommand.temporaryDirectory(Path.of(".")))) {
            AuthStore.User root = copy.database().auth().state().users().get(AuthStore.ROOT);
            if (root == null) {
                throw new ServerDirectory(directory)
                        .refusal(
                                "it has no user root; choose a member that is up to date, or run"
                                        + " \"jangada user add root\"");
            }
            return root.hash();
        }
    }

    private static String readPassword() throws StartupException {
        Optional<Console> terminal =
                Optional.ofNullable(System.console()).filter(Console::isTerminal);
        String password = terminal.isPresent() ? prompt(terminal.get()) : readLine(System.in);
        int bytes = password.getBytes(UTF_8).length;
        if (bytes == 0 || bytes > PasswordHasher.BYTES_MAX) {
            throw new StartupException(
                    "the password must have 1 to " + PasswordHasher.BYTES_MAX + " bytes");
        }
        return password;
    }

    private static String prompt(Console terminal) throws StartupException {
        char[] first = terminal.readPassword("New password of root: ");
        if (first == null
                || !Arrays.equals(
                        first, terminal.readPassword("Type it again for confirmation: "))) {
            throw new StartupException("the passwords differ; nothing was changed");
        }
        return new String(first);
    }

    /** Strips the white space around the password, as {@code jangada user passwd} does. */
    private static String readLine(InputStream in) throws StartupException {
        ByteArrayOutputStream line = new ByteArrayOutputStream();
        String notText =
                "the password has a byte order mark or is not UTF-8; save it as plain UTF-8";
        try {
            for (int next = in.read();
                    next >= 0 && next != '\n' && line.size() < LINE_BYTES_MAX;
                    next = in.read()) {
                line.write(next);
            }
            String text = UTF_8.newDecoder().decode(ByteBuffer.wrap(line.toByteArray())).toString();
            if (text.startsWith("\uFEFF") || text.contains("\0")) {
                throw new StartupException(notText);
            }
            return text.strip();
        } catch (CharacterCodingException _) {
            throw new StartupException(notText);
        } catch (IOException failed) {
            throw new StartupException("cannot read the password from standard input", failed);
        }
    }
}
