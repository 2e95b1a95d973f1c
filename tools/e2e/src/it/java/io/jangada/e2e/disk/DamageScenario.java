package io.jangada.e2e.disk;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.client.CallException;
import io.jangada.client.Client;
import io.jangada.client.KeyValue;
import io.jangada.client.Members;
import io.jangada.e2e.support.InProcessMember;
import io.jangada.server.datadir.CorruptAlarmFile;
import io.jangada.testing.Await;
import io.jangada.testing.FreePorts;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A cluster in this JVM, whose first member goes through cells of the damage matrix. Each cell
 * writes values, stops that member, damages a file, starts the member and reads every value from
 * it. The next cell continues on what the member has repaired.
 */
final class DamageScenario implements AutoCloseable {
    enum Topology {
        ONE,
        THREE,
        THREE_WITH_ONE_DOWN
    }

    /** From best to worst. A wrong value is no outcome: it fails the test. */
    enum Outcome {
        SERVES,
        PARTLY,
        REFUSED,
        STOPS
    }

    private static final int KEYS = 8;

    /** The keys below this are written once, so that the log soon no longer has them. */
    private static final int OLD_KEYS = 3;

    private static final int MARKED_KEY = 5;
    private static final int VALUE_BYTES = 9000;
    private static final int REPAIR_ATTEMPTS_MAX = 20;
    private static final int SEARCH_BYTES = 16 << 20;
    private static final Pattern READMIT = Pattern.compile("jangada member readmit (\\p{XDigit}+)");

    private final Path folder;
    private final Path data;
    private final Topology topology;
    private final List<Integer> peerPorts;
    private final List<String> flags =
            new ArrayList<>(List.of("--snapshot-count=10", "--snapshot-catchup-entries=0"));
    private final List<InProcessMember> peers = new ArrayList<>();
    private final String[] values = new String[KEYS];
    private final Random random = new Random(1);
    private InProcessMember victim;

    DamageScenario(Path folder, Topology topology) {
        this.folder = folder;
        this.data = folder.resolve("m0");
        this.topology = topology;

        this.peerPorts = FreePorts.free(topology == Topology.ONE ? 1 : 3);

        victim = start(0);
        IntStream.range(1, peerPorts.size()).forEach(index -> peers.add(start(index)));
        Await.until(
                "all are ready",
                () -> victim.wasReady() && peers.stream().allMatch(InProcessMember::wasReady));
        IntStream.range(0, KEYS).forEach(this::write);
        writeUntilCompacted();
        stopAbsentPeer();
    }

    /** Afterwards only the store has the old keys. */
    private void writeUntilCompacted() {
        victim.close();
        victim = start(0); // A start begins a new segment.
        Await.until(
                "the log is compacted",
                () -> {
                    write(OLD_KEYS);
                    return Stream.of(data.resolve("member").toFile().list())
                            .noneMatch(name -> name.matches("segment-0*1"));
                });
    }

    private InProcessMember start(int index) {
        return new InProcessMember(folder.resolve("m" + index), peerPorts, index, flags);
    }

    private void write(int key) {
        byte[] incompressible = new byte[VALUE_BYTES];
        random.nextBytes(incompressible);
        values[key] = Base64.getEncoder().encodeToString(incompressible);
        Await.until(
                "a write succeeds",
                () -> {
                    assertThat(victim.lastLine()).isNull();
                    try {
                        victim.client().put("key" + key, values[key]);
                        return true;
                    } catch (CallException _) {
                        return false;
                    }
                });
    }

    /** Runs one cell, and the printed advice if the member does not recover by itself. */
    Outcome run(DataFileKind kind, FileDamage damage) throws IOException {
        if (kind == DataFileKind.REMOVED) {
            return runRemoved(damage);
        }
        IntStream.range(OLD_KEYS, KEYS).forEach(this::write);
        victim.close();
        boolean alarmed = kind == DataFileKind.ALARM || kind == DataFileKind.ALARM_MIRROR;
        if (alarmed) {
            new CorruptAlarmFile(data).write(2);
        } else if (kind == DataFileKind.REPAIRED) {
            repairAnEntry();
        }
        List<Path> files = chooseFiles(kind);
        for (Path file : files) {
            Files.copy(file, savedCopy(file), StandardCopyOption.REPLACE_EXISTING);
            long marked = findMarkedValue(file);
            damage.apply(
                    file, kind.isGroup() ? 0 : marked >= 0 ? marked : Files.size(file) * 51 / 100);
        }
        if (alarmed) {
            assertThat(new CorruptAlarmFile(data).read()).as("the alarm's index").isEqualTo(2);
        }
        Outcome outcome = startAndRead();
        if (outcome != Outcome.SERVES && topology != Topology.ONE) {
            readmit();
        } else if (outcome != Outcome.SERVES) {
            victim.close();
            for (Path file : files) {
                Files.move(savedCopy(file), file, StandardCopyOption.REPLACE_EXISTING);
            }
            assertThat(startAndRead()).as("with %s put back", files).isEqualTo(Outcome.SERVES);
        }
        write(OLD_KEYS);
        return outcome;
    }

    /** Leaves the stopped member with a copy of an entry. A checkpoint may make one needless. */
    private void repairAnEntry() throws IOException {
        for (int attempt = 0; attempt < REPAIR_ATTEMPTS_MAX; attempt++) {
            Path segment = chooseFiles(DataFileKind.SEGMENT).getFirst();
            FileDamage.FLIPPED_BIT.apply(segment, findMarkedValue(segment));
            assertThat(startAndRead()).isEqualTo(Outcome.SERVES);
            victim.close();
            for (Path copy : DataFileKind.REPAIRED.find(data)) {
                if (findMarkedValue(copy) >= 0) {
                    return;
                }
            }
            assertThat(startAndRead()).isEqualTo(Outcome.SERVES);
            IntStream.range(MARKED_KEY - attempt % 3, KEYS).forEach(this::write);
            victim.close();
        }
        throw new AssertionError("the member keeps no copy of a repaired entry");
    }

    /** The member stays removed, so no other row can follow this one. */
    private Outcome runRemoved(FileDamage damage) throws IOException {
        if (victim.lastLine() == null) {
            startAbsentPeer();
            Client operator = peers.getFirst().client();
            Await.sparingly(
                    "the member is removed",
                    () -> {
                        try {
                            operator.members().members().stream()
                                    .filter(member -> member.name().equals("m0"))
                                    .forEach(member -> operator.removeMember(member.id()));
                        } catch (CallException _) {
                            // The leader refuses until it has heard from both peers for a while.
                        }
                        return victim.lastLine() != null;
                    });
            stopAbsentPeer();
        }
        victim.close();
        Path marker = chooseFiles(DataFileKind.REMOVED).getFirst();
        damage.apply(marker, Files.size(marker) / 2);
        Outcome outcome = startAndRead();
        assertThat(victim.lastLine()).contains("removed");
        assertThat(victim.wasReady()).isFalse();
        return outcome;
    }

    private void startAbsentPeer() {
        if (topology == Topology.THREE_WITH_ONE_DOWN) {
            peers.add(start(2));
        }
    }

    private void stopAbsentPeer() {
        if (topology == Topology.THREE_WITH_ONE_DOWN) {
            peers.removeLast().close();
        }
    }

    /** Re-admission needs a quorum of the others, so a member that is down returns for it. */
    private void readmit() throws IOException {
        Matcher command = READMIT.matcher(victim.advice());
        assertThat(command.find()).as("a command in: %s", victim.advice()).isTrue();
        long id = Long.parseUnsignedLong(command.group(1), 16);
        if (victim.lastLine() != null) {
            assertThat(victim.advice())
                    .contains(
                            "move " + data.resolve("member") + " out of",
                            "--initial-cluster-state existing");
            flags.add("--initial-cluster-state=existing");
            victim.close();
            deleteTree(data.resolve("member"));
            victim = start(0);
        }
        startAbsentPeer();
        Client operator = peers.getFirst().client();
        Await.sparingly(
                "the member is re-admitted",
                () -> {
                    try {
                        Members _ = operator.readmitMember(id);
                        return true;
                    } catch (CallException _) {
                        restartIfStopped();
                        return victim.wasReady();
                    }
                });
        Await.sparingly(
                "the re-admitted member serves",
                () -> {
                    restartIfStopped();
                    return victim.wasReady() && IntStream.range(0, KEYS).allMatch(this::canRead);
                });
        writeUntilCompacted();
        stopAbsentPeer();
    }

    private void restartIfStopped() {
        if (victim.lastLine() != null) {
            victim.close();
            victim = start(0);
        }
    }

    private Path savedCopy(Path file) {
        return folder.resolve(file.getFileName());
    }

    /** Prefers the file that has a current value, because the member needs that one. */
    private List<Path> chooseFiles(DataFileKind kind) throws IOException {
        List<Path> files = kind.find(data);
        assertThat(files).as("files of the kind %s", kind).isNotEmpty();
        if (kind.isGroup()) {
            return files;
        }
        for (Path file : files) {
            if (findMarkedValue(file) >= 0) {
                return List.of(file);
            }
        }
        assertThat(kind).as("no file has the marked value").isNotEqualTo(DataFileKind.SEGMENT);
        return List.of(files.getFirst());
    }

    private long findMarkedValue(Path file) throws IOException {
        try (InputStream bytes = Files.newInputStream(file)) {
            return new String(bytes.readNBytes(SEARCH_BYTES), StandardCharsets.ISO_8859_1)
                    .indexOf(values[MARKED_KEY].substring(2000, 2016));
        } catch (IOException _) {
            return -1; // The bad sector of an earlier cell, in a file that is no longer read.
        }
    }

    @SuppressWarnings("SystemOut")
    private Outcome startAndRead() {
        victim = start(0);
        Await.until(
                "the member is ready or stops",
                () -> victim.wasReady() || victim.isRefused() || victim.lastLine() != null);
        if (victim.isRefused()) {
            return Outcome.REFUSED;
        }
        // The only member has no repair to wait for. The second read rules out a slow machine.
        boolean[] complete = {false};
        Await.until(
                "the member serves or stops",
                () -> {
                    complete[0] =
                            IntStream.range(0, KEYS).filter(key -> !canRead(key)).count() == 0;
                    return complete[0]
                            || victim.lastLine() != null
                            || (topology == Topology.ONE && !canRead(MARKED_KEY));
                });
        if (victim.lastLine() != null) {
            System.out.println("last line: " + victim.lastLine());
            return Outcome.STOPS;
        }
        return complete[0] ? Outcome.SERVES : Outcome.PARTLY;
    }

    private boolean canRead(int key) {
        if (victim.lastLine() != null) {
            return false;
        }
        try {
            String value = victim.client().get("key" + key).map(KeyValue::text).orElse("");
            assertThat(value.equals(values[key])).as("key%d has its last value", key).isTrue();
            return true;
        } catch (CallException _) {
            return false;
        }
    }

    @Override
    public void close() throws IOException {
        victim.close();
        peers.forEach(InProcessMember::close);
        deleteTree(folder);
    }

    private static void deleteTree(Path top) throws IOException {
        try (Stream<Path> files = Files.walk(top)) {
            files.sorted(Comparator.reverseOrder()).map(Path::toFile).forEach(File::delete);
        }
    }

    /** Takes a folder, a topology and cells as {@code KIND:DAMAGE}, and prints a line for each. */
    @SuppressWarnings("SystemOut")
    static void main(String[] arguments) throws IOException {
        DamageScenario scenario = null;

        for (String cell : List.of(arguments).subList(2, arguments.length)) {
            String[] parts = cell.split(":", 2);
            DataFileKind kind = DataFileKind.valueOf(parts[0]);
            if (scenario == null) {

                scenario =
                        new DamageScenario(Path.of(arguments[0]), Topology.valueOf(arguments[1]));
            }
            try {
                System.out.println(
                        "cell " + cell + " " + scenario.run(kind, FileDamage.valueOf(parts[1])));
            } catch (AssertionError | IOException | RuntimeException failed) {
                System.out.println("cell " + cell + " " + failed.toString().replace('\n', ' '));
                scenario.close();
                scenario = null;
            }
        }
        Runtime.getRuntime().halt(0);
    }
}
