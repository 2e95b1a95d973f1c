package io.jangada.backup.etcdfile;

import static io.jangada.testing.backup.EtcdFileBuilder.version;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;

import io.jangada.api.authpb.Role;
import io.jangada.api.authpb.User;
import io.jangada.api.authpb.UserAddOptions;
import io.jangada.api.etcdserverpb.AlarmMember;
import io.jangada.api.etcdserverpb.AlarmType;
import io.jangada.backup.BackupStream;
import io.jangada.backup.bbolt.BboltFormat;
import io.jangada.backup.bbolt.DamagedFileException;
import io.jangada.backup.etcdfile.EtcdSnapshotFile.HashCheck;
import io.jangada.database.CompactedImage;
import io.jangada.kv.Histories;
import io.jangada.kv.History;
import io.jangada.kv.Key;
import io.jangada.kv.KeyRange;
import io.jangada.kv.KeyValue;
import io.jangada.kv.Lease;
import io.jangada.kv.auth.AuthStore;
import io.jangada.kv.auth.Permission;
import io.jangada.kv.store.Store;
import io.jangada.kv.store.StoreSnapshot;
import io.jangada.testing.backup.EtcdFileBuilder;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/** Rare and invalid states of etcd's database. {@code EtcdMigrationTest} has the usual ones. */
final class EtcdSnapshotFileTest {
    private static final Path SAMPLE = Path.of("src/test/resources/etcd/etcd-3.6.14.db");

    @TempDir private Path folder;

    private static EtcdFileBuilder file() {
        return new EtcdFileBuilder();
    }

    private EtcdSnapshotFile read(EtcdFileBuilder file) throws IOException {
        return read(file.write(folder.resolve("db")));
    }

    private static EtcdSnapshotFile read(Path file) throws IOException {
        return EtcdSnapshotFile.read(
                file, HashCheck.SKIPPED, Path.of(System.getProperty("java.io.tmpdir")), _ -> {});
    }

    private Store restore(EtcdFileBuilder file) throws IOException {
        return RestoredDatabase.of(read(file)).store();
    }

    private static List<String> versions(Store store) {
        List<String> versions = new ArrayList<>();
        try (StoreSnapshot image = store.snapshot()) {
            for (KeyValue kv = image.next(); kv != null; kv = image.next()) {
                versions.add(
                        (kv.isTombstone() ? "-" : "")
                                + (kv.key() + "@" + kv.modRevision())
                                + (kv.lease() == 0 ? "" : " lease " + kv.lease()));
            }
        }
        return versions;
    }

    private static List<String> keysOfFirstEvents(Store store) {
        try (StoreSnapshot image = store.snapshot()) {
            List<KeyValue> events =
                    Stream.generate(image::nextByRevision)
                            .takeWhile(Objects::nonNull)
                            .filter(kv -> kv.modRevision() >= image.compactRevision())
                            .toList();
            return events.stream()
                    .filter(kv -> kv.modRevision() == events.getFirst().modRevision())
                    .map(kv -> kv.key().toString())
                    .toList();
        }
    }

    private void assertRefused(EtcdFileBuilder file, String what) {
        assertThatThrownBy(() -> read(file))
                .isInstanceOf(DamagedFileException.class)
                .hasMessageContaining(": " + what);
    }

    /** etcd has deleted the records of revision 3 so far. */
    @Test
    void completesUnfinishedCompaction() throws IOException {
        Store store =
                restore(
                        file().compaction("finishedCompactRev", 2)
                                .compaction("scheduledCompactRev", 6)
                                .create(2, 0, "kept")
                                .delete(4, 0, "early")
                                .create(4, 1, "gone")
                                .create(4, 2, "last")
                                .create(4, 3, "b")
                                .delete(5, 0, "gone")
                                .delete(6, 0, "last")
                                .put(1, version("b", 4, 6, 2))
                                .create(7, 0, "gone"));
        assertThat(store.compactRevision()).isEqualTo(6);
        assertThat(versions(store)).containsExactly("b@6", "gone@7", "kept@2", "-last@6");
        assertThat(keysOfFirstEvents(store)).containsExactly("last", "b");
    }

    @Test
    void keepsRevisionWhoseRecordsWereCompactedAway() throws IOException {
        EtcdSnapshotFile snapshot =
                read(file().compaction("finishedCompactRev", 9).create(2, 0, "a"));
        assertThat(RestoredDatabase.of(snapshot).store().revision()).isEqualTo(9);
        assertThat(snapshot.status().revision()).as("as etcd prints it").isEqualTo(2);
    }

    @Test
    void skipsTheMarkerOfEtcdutlsRevisionBump() throws IOException {
        Store store =
                restore(
                        file().create(2, 0, "a")
                                .record("key", new RevisionKey(999, 0, false).encode(), new byte[0])
                                .compaction("scheduledCompactRev", 999)
                                .create(1000, 0, "b"));
        assertThat(versions(store)).containsExactly("a@2", "b@1000");
    }

    @Test
    void keepsKeyThatOneTransactionWroteTwice() throws IOException {
        EtcdFileBuilder file =
                file().create(2, 0, "b")
                        .create(2, 1, "c")
                        .put(2, version("b", 2, 2, 2))
                        .create(2, 3, "a");
        assertThat(keysOfFirstEvents(restore(file))).containsExactly("b", "c", "b", "a");
        assertThat(keysOfFirstEvents(restore(file.compaction("scheduledCompactRev", 2))))
                .containsExactly("c", "b", "a");
    }

    @Test
    void keepsRemainingTimeOfLeases() throws IOException {
        assertThat(restore(file().lease(7, 600, 45).lease(8, 60, 0).lease(-3, 5, 9)).leases())
                .containsExactly(
                        new Lease(-3, 1, 5, 5), new Lease(7, 2, 600, 45), new Lease(8, 3, 60, 60));
    }

    @Test
    void detachesKeyFromMissingLeaseAndSaysSo() throws IOException {
        EtcdFileBuilder file =
                file().lease(7, 60, 0)
                        .put(0, version("a", 2, 2, 1).setLease(5))
                        .put(0, version("a", 2, 3, 2).setLease(5))
                        .put(1, version("b", 3, 3, 1).setLease(7));
        assertThat(versions(restore(file))).containsExactly("a@2 lease 5", "a@3", "b@3 lease 7");
        assertThat(read(file).warnings()).anyMatch(line -> line.endsWith("a lease; there are 1"));
    }

    private static EtcdFileBuilder afterJump(Histories histories) {
        return file().record("jangada", "histories", histories.encode())
                .create(2, 0, "before")
                .create(1001, 0, "after");
    }

    private static Histories promotedAt2() {
        return Histories.NONE.with(new History(7, 0, 9, 2, 1000, History.Cause.PROMOTED, 0));
    }

    @Test
    void backupThatEtcdHasUsedKeepsItsGapButLeavesItsHistory() throws IOException {
        Store store = restore(afterJump(promotedAt2()));
        assertThat(versions(store)).containsExactly("after@1001", "before@2");
        assertThat(store.histories().ceiling(3)).isEqualTo(1000);
        assertThat(store.histories().includes(7)).isFalse();
        assertThat(store.histories().endsInEtcd()).isTrue();
        assertThat(promotedAt2().endsInEtcd()).isFalse();
    }

    @Test
    void movesACompactionInsideAGapToItsEnd() throws IOException {
        Store store = restore(afterJump(promotedAt2()).compaction("finishedCompactRev", 500));
        assertThat(store.compactRevision()).isEqualTo(1000);
        assertThat(versions(store)).containsExactly("after@1001", "before@2");
    }

    @ParameterizedTest
    @CsvSource({"0, true", "-1, true", "171, true", "65537, false"})
    void warnsOfCorruptionButNotOfAFence(long memberId, boolean warns) throws IOException {
        var alarm = AlarmMember.newBuilder().setAlarm(AlarmType.CORRUPT).setMemberID(memberId);
        EtcdFileBuilder file =
                file().record("alarm", alarm.build().toByteArray(), new byte[0])
                        .record("members", "ffffffffffffffff", new byte[0])
                        .record("members_removed", "ab", new byte[0]);
        assertThat(read(file).warnings().toString().contains("CORRUPT")).isEqualTo(warns);
    }

    @Test
    void readsUsersOnlyFromAFileWithTheRightHash() throws IOException {
        assertThat(EtcdSnapshotFile.readAuth(SAMPLE)).isEqualTo(read(SAMPLE).state().auth());
        byte[] bytes = Files.readAllBytes(SAMPLE);
        bytes[bytes.length - 1] ^= 1;
        Path damaged = Files.write(folder.resolve("db"), bytes);
        assertThatThrownBy(() -> EtcdSnapshotFile.readAuth(damaged)).hasMessageContaining("sha256");
    }

    @Test
    void keepsQuotaAlarm() throws IOException {
        AlarmMember alarm = AlarmMember.newBuilder().setAlarm(AlarmType.NOSPACE).build();
        assertThat(restore(file()).isFull()).isFalse();
        assertThat(restore(file().record("alarm", alarm.toByteArray(), new byte[0])).isFull())
                .isTrue();
    }

    @Test
    void joinsPermissionsAndIgnoresPasswordOfUserWithoutOne() throws IOException {
        ByteString name = ByteString.copyFromUtf8("n");
        Role.Builder role = Role.newBuilder().setName(name);
        role.addKeyPermissionBuilder()
                .setKey(name)
                .setPermType(io.jangada.api.authpb.Permission.Type.READ);
        role.addKeyPermissionBuilder()
                .setKey(name)
                .setPermType(io.jangada.api.authpb.Permission.Type.WRITE);
        User user =
                User.newBuilder()
                        .setName(name)
                        .setPassword(name)
                        .setOptions(UserAddOptions.newBuilder().setNoPassword(true))
                        .build();
        AuthStore.State auth =
                read(file().record("authRoles", "n", role.build().toByteArray())
                                .record("authUsers", "n", user.toByteArray()))
                        .state()
                        .auth();
        assertThat(auth.permissions().get("n"))
                .containsExactly(
                        new Permission(KeyRange.of(Key.of("n")), Permission.Type.READWRITE));
        assertThat(auth.users().values()).extracting(AuthStore.User::hash).containsExactly("");
    }

    /** Older releases of etcd store such a permission, but it matches no key there. */
    @Test
    void permissionFromTheEmptyKeyGrantsNothing() throws IOException {
        Role.Builder role = Role.newBuilder().setName(ByteString.copyFromUtf8("r"));
        role.addKeyPermissionBuilder().setRangeEnd(ByteString.copyFrom(new byte[1]));
        role.addKeyPermissionBuilder().setKey(ByteString.copyFromUtf8("k"));
        AuthStore.State auth =
                read(file().record("authRoles", "r", role.build().toByteArray())).state().auth();
        assertThat(auth.permissions().get("r"))
                .containsExactly(new Permission(KeyRange.of(Key.of("k")), Permission.Type.READ));
    }

    @Test
    void keepsKeyThatWasMigratedFromTheV2Store() throws IOException {
        EtcdFileBuilder file =
                file().compaction("finishedCompactRev", 20)
                        .put(0, version("a", 4, 9, 1))
                        .put(0, version("a", 4, 21, 2));
        assertThat(versions(restore(file))).containsExactly("a@9", "a@21");
        assertRefused(
                file().create(2, 0, "a").put(0, version("b", 2, 3, 1)),
                "a version has invalid revisions");
    }

    @Test
    void refusesTruncatedHashWhereTheHashIsOptional() throws IOException {
        byte[] whole = Files.readAllBytes(SAMPLE);
        Path file = Files.write(folder.resolve("db"), Arrays.copyOf(whole, whole.length - 1));
        assertThatThrownBy(() ->
                        EtcdSnapshotFile.read(
                                file,
                                HashCheck.IF_PRESENT,
                                Path.of(System.getProperty("java.io.tmpdir")),
                                _ -> {}))
                .isInstanceOf(DamagedFileException.class)
                .hasMessageContaining("77855: the file is truncated");
        Files.write(file, Arrays.copyOf(whole, whole.length - BackupStream.HASH_BYTES));
        assertThat(
                        EtcdSnapshotFile.read(
                                        file,
                                        HashCheck.IF_PRESENT,
                                        Path.of(System.getProperty("java.io.tmpdir")),
                                        _ -> {})
                                .revision())
                .isEqualTo(read(SAMPLE).revision());
    }

    @Test
    void refusesHistoryThatNoStoreCouldHave() {
        assertRefused(file().create(3, 0, "a"), "the changes before revision 3.0 are missing");
        assertRefused(
                file().create(2, 0, "a").create(2, 2, "b"), "the changes before revision 2.2 are");
        assertRefused(file().create(1, 0, "a"), "revision 1 is out of range");
        assertRefused(file().create(2, 0, ""), "a version has an empty key");
        assertRefused(file().put(0, version("a", 3, 2, 1)), "a version has invalid revisions");
        assertRefused(file().delete(2, 0, "a"), "a change in revision 2 does not follow");
        assertRefused(
                file().create(2, 0, "a").put(0, version("a", 2, 3, 3)),
                "a change in revision 3 does not follow");
        assertRefused(file().record("key", "k", new byte[0]), "expected a revision");
    }

    @Test
    void refusesOtherInvalidRecords() {
        byte[] notUtf8 = {(byte) 0xff};
        byte[] user = User.newBuilder().setName(ByteString.copyFrom(notUtf8)).build().toByteArray();
        assertRefused(file().record("authUsers", notUtf8, user), "the name of a user is not UTF-8");
        assertRefused(file().record("authUsers", "u", user), "a user is under another name");
        assertRefused(file().record("authRoles", "r", notUtf8), "the record of a role is corrupt");
        assertRefused(file().record("auth", "authEnabled", notUtf8), "authEnabled is neither");
        assertRefused(file().record("auth", "authEnablet", new byte[] {1}), "the auth bucket has");
        assertRefused(file().lease(0, 1, 0), "a lease is under another ID");
        assertRefused(file().record("meta", "storageVersion", notUtf8), "the storage version is");
        assertRefused(file().without("lease"), "this bbolt file is not a database of etcd");
    }

    @Test
    void warnsOfNewerStorageVersionAndCorruptMetaPage() throws IOException {
        assertThat(read(SAMPLE).warnings()).isEmpty();
        byte[] known = "3.7.0".getBytes(StandardCharsets.US_ASCII);
        assertThat(read(file().record("meta", "storageVersion", known)).warnings())
                .noneMatch(line -> line.contains("storage version"));
        byte[] version = "3.8.0".getBytes(StandardCharsets.US_ASCII);
        assertThat(read(file().record("meta", "storageVersion", version)).warnings())
                .anyMatch(line -> line.contains("storage version 3.8.0"));
        byte[] bytes = Files.readAllBytes(SAMPLE);
        bytes[BboltFormat.META_CHECKSUM_OFFSET] ^= 1;
        assertThat(read(Files.write(folder.resolve("db"), bytes)).warnings())
                .anyMatch(line -> line.contains("meta pages is corrupt"));
    }

    @Test
    void noticesChangeBetweenVerificationAndRestore() throws IOException {
        EtcdSnapshotFile snapshot = read(file().create(2, 0, "a"));
        file().create(2, 0, "b").write(snapshot.file());
        assertThatThrownBy(() -> RestoredDatabase.of(snapshot))
                .isInstanceOf(UncheckedIOException.class)
                .hasMessageContaining("the file has changed since it was verified");
    }

    @Test
    void refusesDatabaseThatEtcdWritesMeanwhile() throws IOException {
        Path file = file().create(2, 0, "a").write(folder.resolve("db"));
        byte[] other = Files.readAllBytes(SAMPLE);
        assertThatThrownBy(() ->
                        EtcdSnapshotFile.read(
                                file,
                                HashCheck.SKIPPED,
                                Path.of(System.getProperty("java.io.tmpdir")),
                                _ -> write(file, other)))
                .hasMessageContaining("changed while it was read; stop etcd first");
    }

    private static void write(Path file, byte[] contents) {
        try {
            Files.write(file, contents);
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    @Test
    void reportsRisingProgressAndTheSizeAfterABump() throws IOException {
        List<Long> checking = new ArrayList<>();
        List<Long> restoring = new ArrayList<>();
        EtcdSnapshotFile snapshot =
                EtcdSnapshotFile.read(
                        SAMPLE,
                        HashCheck.REQUIRED,
                        Path.of(System.getProperty("java.io.tmpdir")),
                        checking::add);
        Store bumped =
                RestoredDatabase.load(
                                CompactedImage.bumped(snapshot.openSnapshot(restoring::add), 1, 7))
                        .store();
        assertThat(bumped.bytes()).isEqualTo(snapshot.storeSize(false).quotaBytes());
        assertThat(checking).isSorted();
        assertThat(checking.getLast()).isBetween(snapshot.bytes() / 2, snapshot.bytes());
        assertThat(restoring).isSorted().endsWith(snapshot.bytes());
    }
}
