package io.jangada.sim.internal.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.node.Frame;
import io.jangada.node.storage.Payload;
import io.jangada.raft.Bytes;
import io.jangada.raft.Entries;
import io.jangada.raft.Message;
import io.jangada.raft.ServerId;
import io.jangada.raft.Sizes;
import io.jangada.sim.internal.check.InvariantOracle;

import org.junit.jupiter.api.Test;

import java.util.List;

/** Tests the encoding and decoding of frames between simulated members. */
final class CodecRoundTripTest {
    private static final Message APPEND =
            new Message.AppendEntries(3, 6, 2, 5, Entries.of(7, new long[] {2, 3}, Sizes.of(0, 5)));
    private static final List<Payload> PAYLOADS =
            List.of(Payload.NO_OP, new Payload(Payload.Kind.COMMAND, Bytes.utf8("hello")));

    private final InvariantOracle oracle = new InvariantOracle(List.of(new ServerId(1)));

    /** Returns the round trip of the first seed that does, or does not, encode its frames. */
    private CodecRoundTrip roundTrip(boolean coded) {
        for (long seed = 1; seed < 100; seed++) {
            CodecRoundTrip roundTrip = new CodecRoundTrip(seed, oracle);
            if (coded == roundTrip.isEnabled()) {
                return roundTrip;
            }
        }
        throw new AssertionError("no seed below 100 has this setting");
    }

    @Test
    void deliversEqualCopyWhenEnabled() {
        Frame frame = new Frame(1, APPEND, PAYLOADS);
        Frame received = roundTrip(true).transmit(frame);
        assertThat(received).isEqualTo(frame).isNotSameAs(frame);
        assertThat(received.message()).isNotSameAs(frame.message());
        assertThat(oracle.violation()).isNull();
    }

    @Test
    void deliversSameObjectWhenDisabled() {
        Frame frame = new Frame(1, APPEND, PAYLOADS);
        assertThat(roundTrip(false).transmit(frame)).isSameAs(frame);
    }

    @Test
    void detectsPayloadShorterThanDeclared() {
        Payload shorter = new Payload(Payload.Kind.COMMAND, Bytes.utf8("hell"));
        roundTrip(true).transmit(new Frame(1, APPEND, List.of(Payload.NO_OP, shorter)));
        assertThat(String.valueOf(oracle.violation()))
                .contains("WC1")
                .contains("its payloads end too early");
    }

    @Test
    void detectsSwappedPayloads() {
        Frame frame = new Frame(1, APPEND, List.of(PAYLOADS.get(1), PAYLOADS.get(0)));
        roundTrip(true).transmit(frame);
        assertThat(String.valueOf(oracle.violation())).contains("WC1").contains("was sent, but");
    }
}
