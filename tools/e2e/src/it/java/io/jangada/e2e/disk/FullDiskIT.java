package io.jangada.e2e.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.assertj.core.api.Assumptions.assumeThat;

import io.jangada.client.CallException;
import io.jangada.client.Client;
import io.jangada.client.KeyValue;
import io.jangada.client.Operation;
import io.jangada.client.Range;
import io.jangada.e2e.support.DiskTempDirFactory;
import io.jangada.e2e.support.JangadaCommand;
import io.jangada.e2e.support.TestProcess;
import io.jangada.node.storage.Disk;
import io.jangada.node.storage.FileDisk;
import io.jangada.testing.Await;
import io.jangada.testing.FreePorts;
import io.jangada.testing.Tools;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Random;

/** A member on its own small file system, which fills up and later has space again. */
@Tag("long")
final class FullDiskIT {
    private static final int MIB = 1 << 20;

    @TempDir(factory = DiskTempDirFactory.class)
    private Path folder;

    private Path mounted = Path.of("");

    @BeforeEach
    void mount() throws IOException {
        Tools.require("mkfs.ext4");
        Tools.require("mount");
        Path image = folder.resolve("image");
        try (RandomAccessFile file = new RandomAccessFile(image.toFile(), "rw")) {
            file.setLength(404L * MIB);
        }
        mounted = Files.createDirectory(folder.resolve("disk"));
        run("mkfs.ext4", "-q", "-F", "-m", "0", image.toString());
        if (run("mount", "-o", "loop", image.toString(), mounted.toString()) != 0) {
            System.out.println("SKIP a file system cannot be mounted here");
            mounted = Path.of("");
            assumeThat(mounted).isNotEqualTo(Path.of(""));
        }
    }

    @AfterEach
    void unmount() {
        if (!mounted.equals(Path.of(""))) {
            Await.until("unmounted", () -> run("umount", mounted.toString()) == 0);
        }
    }

    private int run(String... command) {
        return TestProcess.run(folder, List.of(command)).status();
    }

    @Test
    void fullDiskRejectsWritesServesReadsAndRecovers() throws IOException {
        List<Integer> ports = FreePorts.free(2);
        int port = ports.getFirst();
        Path log = folder.resolve("log");
        Path ballast = mounted.resolve("ballast");
        int written;
        try (TestProcess member = TestProcess.start(log, command(ports));
                Client client = Client.builder().endpoints(List.of("127.0.0.1:" + port)).build()) {
            Await.until("it serves", () -> tryPut(client, 0));
            Await.until("two segments are preallocated", () -> freeBytes() < 180L * MIB);
            assertThat(
                            run(
                                    "fallocate",
                                    "-l",
                                    Long.toString(freeBytes() - 80 * MIB),
                                    ballast.toString()))
                    .isZero();
            written = 1;
            while (tryPut(client.withTimeout(Await.TIMEOUT), written)) {
                written++;
                assertThat(written).as("the disk gets full").isLessThan(100);
            }
            CallException refused =
                    catchThrowableOfType(CallException.class, () -> client.put("more", "x"));
            assertThat(refused.code()).isEqualTo("RESOURCE_EXHAUSTED");
            assertThat(refused).hasMessage("etcdserver: mvcc: database space exceeded");
            member.awaitLine("the disk is full: ");
            assertThat(log).content().containsPattern("WARN  \\w+: the disk is full: ");
            assertThat(client.get("key0").map(KeyValue::text)).hasValue(value(0));
            assertThat(freeBytes())
                    .as("the member leaves the remaining space free")
                    .isGreaterThan(4L * MIB);

            Files.delete(ballast);
            int next = written;
            Await.until("written again", () -> tryPut(client, next));
            written++;
            member.kill();
            member.awaitExit();
        }
        try (TestProcess member = TestProcess.start(log, command(ports));
                Client client = Client.builder().endpoints(List.of("127.0.0.1:" + port)).build()) {
            Await.until("it serves again", () -> tryPut(client, 0));
            for (int i = 0; i < written; i++) {
                assertThat(client.get("key" + i).map(KeyValue::text)).hasValue(value(i));
            }
            assertThat(member.isAlive()).isTrue();
        }
    }

    @Test
    void deletingAndCompactingEndTheAlarmAfterAnotherProgramTookTheLastByte() throws IOException {
        List<Integer> ports = FreePorts.free(2);
        List<String> endpoints = List.of("127.0.0.1:" + ports.getFirst());
        try (TestProcess member = TestProcess.start(folder.resolve("log"), command(ports));
                Client setup = Client.builder().endpoints(endpoints).build()) {
            Await.until("it serves", () -> tryPut(setup, 0));
            Await.until("two segments are preallocated", () -> freeBytes() < 180L * MIB);
            for (int i = 1; i < 100; i++) {
                int number = i;
                Await.until("written", () -> tryPut(setup, number));
            }
            setup.users().add("root", "secret");
            setup.users().grantRole("root", "root");
            setup.users().enable();
            run("dd", "if=/dev/zero", "of=" + mounted.resolve("ballast"), "bs=64k");
            member.awaitLine("the disk is full: the store");

            try (Client root =
                    Client.builder().endpoints(endpoints).user("root", "secret").build()) {
                assertThat(tryPut(root, 0)).isFalse();
                Operation.Delete all = Operation.Delete.of(Range.prefix("key"));
                root.compact(root.delete(all).header().revision(), /* physical= */ true);
                Await.until("written again", () -> tryPut(root, 0));
            }
        }
    }

    @Test
    void userLogsInAndReadsOnAFullDisk() throws IOException {
        List<Integer> ports = FreePorts.free(2);
        List<String> endpoints = List.of("127.0.0.1:" + ports.getFirst());
        Path ballast = mounted.resolve("ballast");
        try (TestProcess member = TestProcess.start(folder.resolve("log"), command(ports));
                Client setup = Client.builder().endpoints(endpoints).build()) {
            Await.until("it serves", () -> tryPut(setup, 0));
            Await.until("two segments are preallocated", () -> freeBytes() < 180L * MIB);
            setup.users().add("root", "secret");
            setup.users().grantRole("root", "root");
            setup.users().enable();
            assertThat(
                            run(
                                    "fallocate",
                                    "-l",
                                    Long.toString(freeBytes() - 8 * MIB),
                                    ballast.toString()))
                    .isZero();
            member.awaitLine("the disk is full");

            try (Client root =
                    Client.builder().endpoints(endpoints).user("root", "secret").build()) {
                assertThat(root.get("key0").map(KeyValue::text)).hasValue(value(0));
                assertThatThrownBy(() -> root.put("more", "x"))
                        .hasMessageContaining("database space exceeded");

                Files.delete(ballast);
                Await.until("written again", () -> tryPut(root, 1));
            }
        }
    }

    @Test
    void logsAndSurvivesTheLackOfInodes() throws IOException {
        unmount();
        assertThat(
                        run(
                                "mount",
                                "-t",
                                "tmpfs",
                                "-o",
                                "size=1g,nr_inodes=300",
                                "tmpfs",
                                mounted.toString()))
                .isZero();
        List<Integer> ports = FreePorts.free(2);
        List<String> endpoints = List.of("127.0.0.1:" + ports.getFirst());
        try (TestProcess member = TestProcess.start(folder.resolve("log"), command(ports));
                Client client = Client.builder().endpoints(endpoints).build()) {
            Await.until("it serves", () -> tryPut(client, 0));
            Await.until("two segments are preallocated", () -> freeBytes() < 832L * MIB);
            assertThatThrownBy(() -> createFiles(300)).hasMessageContaining("No space left");
            int written = 1;
            while (tryPut(client.withTimeout(Await.TIMEOUT), written)) {
                written++;
                assertThat(written).as("the member needs a new file").isLessThan(200);
            }
            member.awaitLine("the disk is full: the store cannot write");
            // A linearizable read would wait for a committed put that the store cannot apply.
            assertThat(client.get(Operation.Get.of(Range.key("key0")).asSerializable()).kvs())
                    .map(KeyValue::text)
                    .containsExactly(value(0));

            assertThat(run("mount", "-o", "remount,nr_inodes=1000", mounted.toString())).isZero();
            Await.until("written again", () -> tryPut(client, 0));
            member.awaitLine("the store can write again");
            assertThat(member.log()).containsOnlyOnce("the store cannot write");
            for (int i = 0; i < written; i++) {
                assertThat(client.get("key" + i).map(KeyValue::text)).hasValue(value(i));
            }
        }
    }

    private void createFiles(int count) throws IOException {
        for (int i = 0; i < count; i++) {
            Files.createFile(mounted.resolve("ballast" + i));
        }
    }

    /** A partial file left by a crash may occupy exactly the space that the member needs. */
    @Test
    void recreatingFileFreesItsSpaceFirst() throws Exception {
        long half = freeBytes() / 2;
        try (Disk disk = FileDisk.open(mounted.resolve("data"))) {
            disk.create("tail.tmp", half);
            disk.create("tail.tmp", half + 10L * MIB);
            assertThat(disk.size("tail.tmp")).isEqualTo(half + 10L * MIB);
            assertThatThrownBy(() -> disk.create("spare.tmp", half))
                    .isInstanceOf(Disk.NoSpace.class);
        }
    }

    private long freeBytes() {
        return mounted.toFile().getUsableSpace();
    }

    /** The store cannot compress these. */
    private static String value(int number) {
        byte[] bytes = new byte[MIB / 4 * 3];
        new Random(number).nextBytes(bytes);
        return Base64.getEncoder().encodeToString(bytes);
    }

    private static boolean tryPut(Client client, int number) {
        try {
            client.put("key" + number, value(number));
            return true;
        } catch (CallException refused) {
            return false;
        }
    }

    private List<String> command(List<Integer> ports) {
        List<String> command = new ArrayList<>(JangadaCommand.server());
        String client = "http://127.0.0.1:" + ports.get(0);
        String peer = "http://127.0.0.1:" + ports.get(1);
        command.addAll(List.of("--data-dir", mounted.resolve("data").toString()));
        command.addAll(List.of("--listen-client-urls", client, "--advertise-client-urls", client));
        command.addAll(List.of("--listen-peer-urls", peer, "--initial-advertise-peer-urls", peer));
        command.addAll(List.of("--initial-cluster", "default=" + peer));
        return command;
    }
}
