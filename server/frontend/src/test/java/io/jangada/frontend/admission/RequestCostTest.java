package io.jangada.frontend.admission;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Descriptors.Descriptor;

import io.jangada.api.etcdserverpb.TxnRequest;
import io.jangada.api.etcdserverpb.WatchCreateRequest;
import io.jangada.frontend.memory.CallSlot;
import io.jangada.frontend.memory.MemoryAccount;
import io.jangada.frontend.memory.MemoryBudget;
import io.jangada.frontend.memory.MemoryKind;
import io.jangada.frontend.memory.Reservation;
import io.netty.channel.embedded.EmbeddedChannel;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.HexFormat;

final class RequestCostTest {
    private static long count(String hex, Descriptor type) {
        return RequestCost.countElements(
                CodedInputStream.newInstance(HexFormat.of().parseHex(hex)), type, 100);
    }

    @ParameterizedTest
    @CsvSource({
        "two compares, 0a000a00, 2",
        "a put with its key, 120512030a0161, 1",
        "unknown fields, 78017801, 2",
        "a known number with the wrong wire type, 08010801, 2",
        "fields inside an unknown group, 7b0a0208010a007c, 3",
        "a truncated message, 0a000a7f, 2"
    })
    void countsWhatBecomesAnObject(String what, String hex, long elements) {
        assertThat(count(hex, TxnRequest.getDescriptor())).as(what).isEqualTo(elements);
    }

    @Test
    void countsPackedAndUnpackedValues() {
        assertThat(count("2a03000100" + "2800", WatchCreateRequest.getDescriptor())).isEqualTo(4);
    }

    private static MemoryBudget budget(long bytes) {
        return MemoryBudget.of(
                bytes, 0, MemoryBudget.heapShare(bytes), MemoryBudget.HeapSource.BUDGET);
    }

    private static long affordable(MemoryAccount account, long textBytes) {
        var call = new CallSlot(account.newClient(), new EmbeddedChannel().eventLoop()).memory();
        long elements = RequestCost.elementsMax(account.totalBytes());
        assertThat(call.reserveUpload(textBytes, _ -> {})).isTrue();
        assertThat(call.reserveRequest(RequestCost.of(textBytes, elements), _ -> {})).isTrue();
        return RequestCost.elementsAffordable(call, elements);
    }

    /** Release 0.5.0 served 45,000 puts as JSON, and ran out of memory with 60,000. */
    @Test
    void smallestBudgetAffordsTheLargestTransactionOfEarlierReleases() {
        MemoryAccount account = MemoryAccount.of(budget(MemoryBudget.BYTES_MIN), 2 << 20);
        assertThat(affordable(account, 2_500_000)).isGreaterThan(50_000);
    }

    @Test
    void elementsDoNotGetTheHeadroomThatClientsHaveBorrowed() {
        MemoryAccount account = MemoryAccount.of(budget(MemoryBudget.DEFAULT_BYTES), 2 << 20);
        long guaranteed = RequestCost.elementsGuaranteed(account.totalBytes());
        try (Reservation clients = account.newClient().newReservation(MemoryKind.STREAMS)) {
            clients.forceResize(account.freeBytes(MemoryKind.STREAMS));
            assertThat(affordable(account, 500_000)).isBetween(guaranteed / 2, guaranteed * 3 / 5);
        }
    }

    @Test
    void stopsAboveTheLimit() {
        assertThat(count("0a00".repeat(1000), TxnRequest.getDescriptor())).isEqualTo(101);
    }
}
