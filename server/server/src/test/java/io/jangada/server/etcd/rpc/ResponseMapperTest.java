package io.jangada.server.etcd.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.kv.Key;
import io.jangada.kv.KeyValue;
import io.jangada.kv.Value;

import org.junit.jupiter.api.Test;

final class ResponseMapperTest {
    /** The memory account charges no copy of a pair besides its encoding. */
    @Test
    void responseSharesTheBytesOfItsPair() {
        byte[] bytes = {1};

        var response =
                ResponseMapper.keyValue(
                        new KeyValue(Key.wrap(bytes), 1, 1, 1, Value.wrap(bytes), 0));

        bytes[0] = 2;

        assertThat(response.getKey().toByteArray()).containsExactly(2);
        assertThat(response.getValue().toByteArray()).containsExactly(2);
    }
}
