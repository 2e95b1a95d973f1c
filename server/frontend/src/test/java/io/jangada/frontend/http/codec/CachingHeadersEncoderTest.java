package io.jangada.frontend.http.codec;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.DefaultHttp2HeadersEncoder;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.ReadOnlyHttp2Headers;
import io.netty.util.AsciiString;

import org.junit.jupiter.api.Test;

import java.util.Random;

final class CachingHeadersEncoderTest {
    private static final Http2Headers START =
            ReadOnlyHttp2Headers.serverHeaders(
                    false,
                    AsciiString.of("200"),
                    AsciiString.of("content-type"),
                    AsciiString.of("application/grpc"));
    private static final Http2Headers END =
            ReadOnlyHttp2Headers.trailers(
                    false, AsciiString.of("grpc-status"), AsciiString.of("0"));

    private final DefaultHttp2HeadersEncoder caching = new CachingHeadersEncoder();
    private final DefaultHttp2HeadersEncoder netty =
            new DefaultHttp2HeadersEncoder(
                    (name, _) -> !CachingHeadersEncoder.isIndexed(name),
                    false,
                    CachingHeadersEncoder.BUCKETS);

    private static String encode(DefaultHttp2HeadersEncoder encoder, Http2Headers headers) {
        ByteBuf block = Unpooled.buffer().writeByte(7);
        try {
            encoder.encodeHeaders(1, headers, block);
            return ByteBufUtil.hexDump(block);
        } catch (Http2Exception refused) {
            return refused.error().name();
        }
    }

    @Test
    void writesTheSameBytesAsNettyWhileTablesAndSettingsChange() throws Http2Exception {
        Random random = new Random(1);
        Http2Headers changing = new DefaultHttp2Headers();
        for (int step = 0; step < 20_000; step++) {
            int choice = random.nextInt(40);
            if (choice == 0) {
                int bytes = random.nextInt(3) * 100;
                caching.maxHeaderTableSize(bytes);
                netty.maxHeaderTableSize(bytes);
            } else if (choice == 1) {
                int bytes = random.nextInt(10) == 0 ? 50 : 8192;
                caching.maxHeaderListSize(bytes);
                netty.maxHeaderListSize(bytes);
            }
            Http2Headers next =
                    choice < 2 || choice > 5
                            ? (choice % 2 == 0 ? START : END)
                            : changing.setInt("grpc-status", random.nextInt(4));

            assertThat(encode(caching, next)).isEqualTo(encode(netty, next));
        }
    }
}
