package io.quorate.gateway.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class TrustedProxiesTest {
  private static final TrustedProxies PROXIES =
      TrustedProxies.of(List.of("10.0.0.0/23", "fd00::/8", "192.0.2.1"));

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          10.0.1.255  | 198.51.100.7                     | 198.51.100.7
          10.0.2.0    | 198.51.100.7                     | 10.0.2.0
          10.0.0.1    | 203.0.113.9, 198.51.100.7        | 198.51.100.7
          10.0.0.1    | 10.0.0.9,198.51.100.7, 192.0.2.1 | 198.51.100.7
          10.0.0.1    | 203.0.113.9;198.51.100.7         | 198.51.100.7
          10.0.0.1    | 10.0.0.3, 10.0.0.2               | 10.0.0.3
          10.0.0.1    | 203.0.113.9, unknown, 10.0.0.2   | 10.0.0.2
          10.0.0.1    | localhost                        | 10.0.0.1
          10.0.0.1    | 203.0.113.9,                     | 10.0.0.1
          10.0.0.1    | 198.51.100.7:4711                | 198.51.100.7
          10.0.0.1    | 198.51.100.7, ::ffff:10.0.0.2    | 198.51.100.7
          fd00::1%lan | [2001:db8::7]:4711               | 2001:db8:0:0:0:0:0:7
          fe00::1     | 198.51.100.7                     | fe00::1
          """)
  void theClientIsTheRightmostUntrustedAddress(String peer, String headers, String client) {
    assertThat(PROXIES.client(peer, List.of(headers.split(";", -1)))).isEqualTo(client);
  }

  @ParameterizedTest
  @ValueSource(strings = {"localhost", "10.0.0.0/33", "10.0.0.0/", "10.0.0.1:80", "::/129", ""})
  void anInvalidBlockIsRejected(String block) {
    assertThatThrownBy(() -> TrustedProxies.of(List.of(block))).hasMessageContaining("CIDR block");
  }
}
