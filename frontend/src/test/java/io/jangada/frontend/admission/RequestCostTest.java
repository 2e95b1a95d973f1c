package io.jangada.frontend.admission;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Descriptors.Descriptor;

import io.jangada.api.etcdserverpb.TxnRequest;
import io.jangada.api.etcdserverpb.WatchCreateRequest;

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
        "a put with its key, 120512030a0161, 2",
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

    @Test
    void stopsAboveTheLimit() {
        assertThat(count("0a00".repeat(1000), TxnRequest.getDescriptor())).isEqualTo(101);
    }
}
