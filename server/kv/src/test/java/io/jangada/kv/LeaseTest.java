package io.jangada.kv;

import static io.jangada.kv.StoreFixtures.apply;
import static io.jangada.kv.StoreFixtures.delete;
import static io.jangada.kv.StoreFixtures.pairs;
import static io.jangada.kv.StoreFixtures.put;
import static io.jangada.kv.StoreFixtures.puts;
import static io.jangada.kv.StoreFixtures.txn;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.kv.LeaseCheckpoint.Remaining;
import io.jangada.kv.Result.Done;
import io.jangada.kv.store.Store;

import org.junit.jupiter.api.Test;

import java.util.List;

/** Tests leases and the keys attached to them. */
class LeaseTest {

    private final Store store = Store.inMemory();

    private static Put leased(String key, long lease) {
        return new Put(Key.of(key), Value.of("v"), lease, false, false, false);
    }

    @Test
    void grantsLeaseOnceWithoutAdvancingRevision() {
        assertThat(apply(store, new LeaseGrant(7, 10))).isEqualTo(new Done(1));
        assertThat(apply(store, new LeaseGrant(7, 20))).isEqualTo(Refusal.LEASE_EXISTS);
        assertThat(store.leases()).containsExactly(new Lease(7, 1, 10, 10));
        assertThat(store.lease(8)).isNull();
    }

    @Test
    void revokeDeletesKeysInOneRevision() {
        apply(store, new LeaseGrant(7, 10));
        apply(store, new LeaseGrant(8, 10));
        apply(store, leased("c", 7));
        apply(store, leased("a", 7));
        apply(store, leased("b", 8));
        puts(store, "d", "1");
        assertThat(store.leasedKeys(7)).containsExactly(Key.of("a"), Key.of("c"));

        assertThat(apply(store, new LeaseRevoke(7, 0))).isEqualTo(new Done(6));

        assertThat(pairs(store, Range.of(KeyRange.ALL))).containsExactly("b=v", "d=1");
        assertThat(store.leases()).containsExactly(new Lease(8, 2, 10, 10));
        assertThat(apply(store, new LeaseRevoke(7, 0))).isEqualTo(Refusal.LEASE_NOT_FOUND);
    }

    @Test
    void revokeWithoutKeysDoesNotAdvanceRevision() {
        apply(store, new LeaseGrant(7, 10));
        assertThat(apply(store, new LeaseRevoke(7, 0))).isEqualTo(new Done(1));
        assertThat(store.revision()).isEqualTo(1);
        apply(store, new LeaseGrant(7, 10));
        assertThat(store.leases()).as("another lease").containsExactly(new Lease(7, 2, 10, 10));
    }

    @Test
    void lastPutDecidesLeaseOfKey() {
        apply(store, new LeaseGrant(7, 10));
        apply(store, new LeaseGrant(8, 10));
        apply(store, leased("moved", 7));
        apply(store, leased("moved", 8));
        apply(store, leased("freed", 7));
        apply(store, put("freed", "1"));
        apply(store, leased("kept", 7));
        apply(store, new Put(Key.of("kept"), Value.of("2"), 0, false, false, true));
        apply(store, leased("deleted", 7));
        apply(store, delete("deleted"));

        assertThat(store.leasedKeys(7)).containsExactly(Key.of("kept"));
        assertThat(store.leasedKeys(8)).containsExactly(Key.of("moved"));
    }

    @Test
    void transactionAttachesKeysOrFailsAsWhole() {
        assertThat(apply(store, txn(put("a", "1"), leased("b", 7))))
                .isEqualTo(Refusal.LEASE_NOT_FOUND);
        assertThat(store.revision()).isEqualTo(1);
        apply(store, new LeaseGrant(7, 10));
        apply(store, txn(put("a", "1"), leased("b", 7)));
        assertThat(store.leasedKeys(7)).containsExactly(Key.of("b"));
    }

    @Test
    void checkpointUpdatesExistingLeasesOnly() {
        apply(store, new LeaseGrant(7, 10));
        apply(store, new LeaseKeeper(1));
        apply(store, new LeaseCheckpoint(1, List.of(new Remaining(7, 4), new Remaining(8, 4))));
        assertThat(store.leases()).containsExactly(new Lease(7, 1, 10, 4));
        apply(store, new LeaseCheckpoint(1, List.of(new Remaining(7, 11))));
        assertThat(store.leases()).containsExactly(new Lease(7, 1, 10, 10));
    }

    /** A deposed leader's expiry may arrive after the new leader has renewed the lease. */
    @Test
    void rejectsCommandsOfReplacedKeeper() {
        apply(store, new LeaseGrant(7, 10));
        apply(store, new LeaseKeeper(1));
        apply(store, new LeaseKeeper(2));
        assertThat(apply(store, new LeaseCheckpoint(1, List.of(new Remaining(7, 1)))))
                .isEqualTo(Refusal.NOT_KEEPER);
        assertThat(apply(store, new LeaseRevoke(7, 1))).isEqualTo(Refusal.NOT_KEEPER);
        assertThat(store.leases()).containsExactly(new Lease(7, 1, 10, 10));
        assertThat(apply(store, new LeaseRevoke(7, 2))).isEqualTo(new Done(1));
    }

    @Test
    void fullStoreRejectsGrantsButAllowsRevokes() {
        long quota = 2 * 256 + 1;
        assertThat(store.apply(new LeaseGrant(7, 10), quota)).isEqualTo(new Done(1));
        assertThat(store.apply(new LeaseGrant(8, 10), quota)).isEqualTo(new Done(1));
        assertThat(store.bytes()).isEqualTo(512);
        assertThat(store.apply(new LeaseGrant(9, 10), quota)).isEqualTo(Refusal.NO_SPACE);
        assertThat(store.apply(new LeaseRevoke(7, 0), quota)).isEqualTo(new Done(1));
        assertThat(store.isFull()).isFalse();
    }

    @Test
    void rejectsTtlAboveMaximum() {
        int operationsMax = 1;
        assertThat(
                        RequestValidator.check(
                                new LeaseGrant(7, RequestValidator.TTL_MAX), operationsMax))
                .isNull();
        assertThat(
                        RequestValidator.check(
                                new LeaseGrant(7, RequestValidator.TTL_MAX + 1), operationsMax))
                .isEqualTo(Refusal.LEASE_TTL_TOO_LARGE);
    }
}
