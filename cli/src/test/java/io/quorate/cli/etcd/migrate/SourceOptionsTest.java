package io.quorate.cli.etcd.migrate;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class SourceOptionsTest {
  @ParameterizedTest
  @CsvSource({"etcd.example:2379, https", "127.0.0.1:2379, http", "http://etcd.example:2379, http"})
  void aPasswordCrossesANetworkInClearTextOnlyOnRequest(String endpoint, String scheme) {
    assertThat(new SourceOptions().url(endpoint)).hasScheme(scheme);
  }
}
