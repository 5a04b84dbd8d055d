package io.quorate.gateway.batch;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class ResponseSizesTest {
  @Test
  void onlyTheEstimatesOfIdleTenantsAreEvicted() {
    ResponseSizes sizes = new ResponseSizes();
    sizes.came(1, 1 << 20);

    for (int tenantId = 2; tenantId < 2 * ResponseSizes.MAX_TENANTS; tenantId++) {
      sizes.came(tenantId, 1 << 20);
      assertThat(sizes.expected(1)).isPositive();
    }

    assertThat(sizes.expected(2)).isZero();
  }
}
