package io.quorate.cli.context;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class GatewayUrlTest {
  @ParameterizedTest
  @CsvSource({
    "kv.example:8443,          https://kv.example:8443",
    "192.0.2.4:8443/ui/,       https://192.0.2.4:8443",
    "127.0.0.1.example,        https://127.0.0.1.example",
    "localhost:1@kv.example,   https://localhost:1@kv.example",
    "[2001:db8::1]:8443,       https://[2001:db8::1]:8443",
    "127.0.0.2:8080,           http://127.0.0.2:8080",
    "localhost:8080,           http://localhost:8080",
    "[::1]:8080,               http://[::1]:8080",
    "http://kv.example:8080,   http://kv.example:8080"
  })
  void onlyLoopbackGetsClearTextUnasked(String given, String url) {
    assertThat(GatewayUrl.of(given)).isEqualTo(url);
  }

  @ParameterizedTest
  @CsvSource({
    "https://KV.example:443/, true",
    "http://kv.example,       false",
    "https://kv.example:80,   false",
    "https://kv.example:4430, false",
    "https://kv.example/b,    false",
    "https://kv.example b,    false"
  })
  void anotherSchemePortOrPathIsAnotherGateway(String url, boolean isSame) {
    assertThat(GatewayUrl.isSame(url, "https://kv.example")).isEqualTo(isSame);
  }
}
