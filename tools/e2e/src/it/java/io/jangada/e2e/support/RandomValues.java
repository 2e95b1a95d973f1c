package io.jangada.e2e.support;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.client.Client;
import io.jangada.client.KeyValue;
import io.jangada.client.Operation;
import io.jangada.client.Range;

import java.util.Base64;
import java.util.Random;

/** Keys with values of 64 KiB that do not compress and can be computed again. */
public final class RandomValues {
    private RandomValues() {}

    private static String value(int key) {
        byte[] bytes = new byte[48 << 10];
        new Random(key).nextBytes(bytes);
        return Base64.getEncoder().encodeToString(bytes);
    }

    public static void write(Client client, int count) {
        for (int key = 0; key < count; key++) {
            client.put("random/" + key, value(key));
        }
    }

    /** Reads every key, one by one, and asserts that it has its value. */
    public static void check(Client client, int count) {
        for (int key = 0; key < count; key++) {
            String expected = value(key);
            assertThat(client.get(Operation.Get.of(Range.key("random/" + key))).kvs())
                    .extracting(KeyValue::text)
                    .singleElement()
                    .matches(expected::equals, "the value of key " + key);
        }
    }
}
