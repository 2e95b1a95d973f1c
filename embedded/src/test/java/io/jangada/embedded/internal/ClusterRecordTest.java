package io.jangada.embedded.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.jangada.raft.ServerId;
import io.jangada.transport.Addresses;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;

class ClusterRecordTest {
    private static final ServerId SELF = new ServerId(10);
    private static final Addresses FOUNDERS =
            Addresses.NONE
                    .with(SELF, List.of("https://a:7000"))
                    .with(new ServerId(11), List.of("https://[::1]:7000"));
    private static final ClusterRecord RECORD = ClusterRecord.founding("bank", SELF, FOUNDERS);

    @Test
    void survivesEncoding() {
        assertThat(RECORD.initialCluster())
                .isEqualTo("bank 10=https://a:7000,11=https://[::1]:7000");
        assertThat(ClusterRecord.decode(RECORD.encode())).isEqualTo(RECORD);
        ClusterRecord joined = new ClusterRecord("bank", -1, "bank 1=x", SELF, true, FOUNDERS);
        assertThat(ClusterRecord.decode(joined.encode())).isEqualTo(joined);
    }

    @Test
    void detectsEveryChangedCharacterAndEveryTruncation() {
        String text = RECORD.encode().stripTrailing();
        for (int at = 0; at < text.length(); at++) {
            String cut = text.substring(0, at);
            String changed = cut + (char) (text.charAt(at) ^ 1) + text.substring(at + 1);
            assertThatIllegalArgumentException().isThrownBy(() -> ClusterRecord.decode(cut));
            assertThatIllegalArgumentException().isThrownBy(() -> ClusterRecord.decode(changed));
        }
    }

    @Test
    void refusesBlankMemberLineWithAValidChecksum() {
        List<String> lines = new ArrayList<>(RECORD.encode().lines().toList());
        lines.set(lines.size() - 1, " ");
        String text = String.join("\n", lines) + "\n" + ClusterRecord.checksum(lines);

        assertThatIllegalArgumentException().isThrownBy(() -> ClusterRecord.decode(text));
    }

    @Test
    void longMemberListFitsTheHandshake() {
        Addresses many = Addresses.NONE;
        for (int id = 1; id <= 64; id++) {
            many = many.with(new ServerId(id), List.of("https://" + "h".repeat(200) + ":" + id));
        }
        String text = ClusterRecord.founding("bank", SELF, many).initialCluster();

        assertThat(text).startsWith("bank ").hasSizeLessThan(100);
        assertThat(ClusterRecord.founding("bank", SELF, many.with(SELF, List.of("https://a:1"))))
                .extracting(ClusterRecord::initialCluster)
                .isNotEqualTo(text);
    }
}
