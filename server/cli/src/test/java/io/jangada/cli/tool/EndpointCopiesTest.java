package io.jangada.cli.tool;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.api.etcdserverpb.MemberListResponse;
import io.jangada.api.etcdserverpb.ResponseHeader;
import io.jangada.api.etcdserverpb.StatusResponse;
import io.jangada.api.internal.EndpointReport;
import io.jangada.server.recover.Copy.State;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class EndpointCopiesTest {
    @ParameterizedTest
    @CsvSource({
        "TWO HISTORIES: restored, HISTORY_ALARM",
        "LOST ENTRIES: 3 to 5, HISTORY_ALARM",
        "memberID:1 alarm:NOSPACE, HAS_LEADER"
    })
    void historyAlarmOutweighsALeader(String error, State state) {
        StatusResponse status =
                StatusResponse.newBuilder()
                        .setHeader(ResponseHeader.newBuilder().setMemberId(1))
                        .setLeader(1)
                        .addErrors(error)
                        .build();
        var report =
                new EndpointReport("a", "", false, status, MemberListResponse.getDefaultInstance());
        assertThat(EndpointCopies.of(report).state()).isEqualTo(state);
    }
}
