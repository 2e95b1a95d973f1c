package io.jangada.embedded.internal.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.embedded.internal.group.HostRequest.Response;
import io.jangada.node.internal.codec.CodecSupport;

import org.junit.jupiter.api.Test;

import java.util.List;

/** The messages between hosts, of which one may run 0.6.0. */
class HostRequestTest {
    private static final CatalogEntry STALE =
            CatalogEntry.absent(7).with(CatalogEntry.State.STALE, CatalogEntry.absent(7).record());

    private final Response response =
            new Response(
                    STALE,
                    true,
                    false,
                    new CodecSupport("amount", 2, false),
                    List.of("7", "http://a:1"));

    @Test
    void firstVersionHasOnlyWhatTheLastReleaseReads() {
        assertThat(response.encode(HostRequest.FIRST_VERSION).text())
                .startsWith("1\nOK\ntrue\namount\njangada replica 1\n7 0 REMOVED\n");
    }

    @Test
    void olderHostIsTakenToHaveALeaderAndToFit() {
        Response decoded = Response.decode(response.encode(HostRequest.FIRST_VERSION));

        assertThat(decoded.hasLeader()).isTrue();
        assertThat(decoded.codec())
                .isEqualTo(new CodecSupport("amount", CodecSupport.VERSION_MAX, true));
    }

    @Test
    void secondVersionCarriesAllFields() {
        Response decoded = Response.decode(response.encode(HostRequest.VERSION));

        assertThat(decoded)
                .isEqualTo(
                        new Response(
                                STALE.forPeers(),
                                true,
                                false,
                                response.codec(),
                                response.listing()));
    }
}
