package io.jangada.server.etcd.rpc;

import static io.jangada.frontend.call.RequestHeaders.FIRST_INCOMPLETE;
import static io.jangada.frontend.call.RequestHeaders.SEQUENCE;
import static io.jangada.frontend.call.RequestHeaders.SESSION;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.grpc.StatusRuntimeException;
import io.jangada.api.internal.SessionMetadata.Failure;
import io.jangada.frontend.http.codec.HeaderList;
import io.jangada.node.session.RequestId;
import io.netty.util.AsciiString;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;

final class SessionHeaderParserTest {
    private static final List<String> TOKENS =
            List.of(
                    "1",
                    "0",
                    "1024",
                    "9223372036854775807",
                    "-",
                    "+",
                    " ",
                    "\n",
                    "é",
                    "٣",
                    "a0".repeat(16));

    private static String value(Random random) {
        String token = TOKENS.get(random.nextInt(TOKENS.size()));
        return random.nextInt(4) == 0 ? token + value(random) : token;
    }

    @Test
    void randomHeadersParseOrFailWithASessionError() {
        Random random = new Random(1);
        Set<String> outcomes = new TreeSet<>();
        for (int round = 0; round < 20_000; round++) {
            HeaderList metadata = new HeaderList(/* validate= */ false);
            for (AsciiString key : List.of(SESSION, SEQUENCE, FIRST_INCOMPLETE)) {
                for (int copies = random.nextInt(4) == 0 ? random.nextInt(3) : 1;
                        copies > 0;
                        copies--) {
                    metadata.add(key, new AsciiString(value(random).getBytes(UTF_8)));
                }
            }
            try {
                RequestId id = SessionHeaderParser.parse(metadata, false);
                assertThat(id.session()).hasToString(String.valueOf(metadata.get(SESSION)));
                assertThat(metadata.get(SEQUENCE)).matches("0*" + id.sequence());
                outcomes.add("parsed");
            } catch (StatusRuntimeException rejected) {
                outcomes.add(Objects.toString(Failure.of(rejected.getStatus())));
            }
        }
        assertThat(outcomes).containsExactly("MALFORMED", "WINDOW_EXCEEDED", "parsed");
    }
}
