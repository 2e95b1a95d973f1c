package io.jangada.backup.archive.s3;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.net.URI;
import java.util.Map;

final class ProxyVariablesTest {
    @ParameterizedTest
    @CsvSource({
        "https://s3.corp.test, '', true",
        "http://s3.corp.test, '', false",
        "https://s3.corp.test, *, false",
        "https://s3.corp.test, 'other, CORP.test', false",
        "https://s3.corp.test, .corp.test, false",
        "https://s3.corp.test, *.corp.test, false",
        "https://s3.corp.test, orp.test, true",
        "https://s3.corp.test, corp.test:443, false",
        "https://s3.corp.test:9000, corp.test:443, true",
        "https://127.0.1.255, 127.0.0.0/23, false",
        "https://127.0.2.0, 127.0.0.0/23, true",
        "https://[::1]:9000, ::1, false"
    })
    void followsTheSchemeAndTheExemptions(URI server, String exempt, boolean isProxied) {
        var variables =
                new ProxyVariables(Map.of("https_proxy", "my_proxy:3128", "NO_PROXY", exempt));
        assertThat(String.valueOf(variables.select(server)))
                .isEqualTo(isProxied ? "http://my_proxy:3128" : "null");
    }

    @ParameterizedTest
    @ValueSource(strings = {"socks5://u:hunter2@proxy", "http://u:hunter2 @proxy", "https://proxy"})
    void refusesAProxyThatItCannotUse(String proxy) {
        var variables = new ProxyVariables(Map.of("HTTP_PROXY", proxy));
        assertThatIllegalArgumentException()
                .isThrownBy(() -> variables.select(URI.create("http://s3.test")))
                .withMessageStartingWith("HTTP_PROXY must be")
                .withMessageNotContaining("hunter2");
    }
}
