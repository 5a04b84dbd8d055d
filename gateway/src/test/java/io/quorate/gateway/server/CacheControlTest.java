package io.quorate.gateway.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.gateway.fake.EdgeFixture;
import io.quorate.gateway.fake.RawHttp;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class CacheControlTest {
  @AutoClose private static final EdgeFixture EDGE = EdgeFixture.start(EdgeFixture.limits(20_000));

  @ParameterizedTest
  @CsvSource({
    "/v1/kv/k, 200, no-cache",
    "/v1/kv, 200, no-cache",
    "/v1/kv/absent, 404, no-store",
    "/v1/locks, 200, no-store",
    "/v1/elections, 200, no-store",
    "/v1/leases, 200, no-store",
    "/v1/none, 404, no-store"
  })
  void noCacheMayReuseARead(String path, int status, String directive) {
    assertThat(RawHttp.once(EDGE.port(), "PUT", "/v1/kv/k", EdgeFixture.OWNER, new byte[1]).etag())
        .isPositive();
    RawHttp.Answer response = RawHttp.once(EDGE.port(), "GET", path, EdgeFixture.OWNER, null);
    assertThat(response.status()).isEqualTo(status);
    assertThat(response.header("Cache-Control")).contains(directive);
  }
}
