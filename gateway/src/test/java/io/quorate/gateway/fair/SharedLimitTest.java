package io.quorate.gateway.fair;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class SharedLimitTest {
  private final SharedLimit limit = new SharedLimit("watches", 4);

  @Test
  void aTenantLeavesAQuarterForTheOthers() {
    IntStream.of(1, 1, 1).forEach(limit::acquire);

    assertThatThrownBy(() -> limit.acquire(1)).hasMessageContainingAll("too many watches", "-Xmx");
    assertThatCode(() -> limit.acquire(2)).doesNotThrowAnyException();
  }

  @Test
  void aFullLimitAdmitsAgainAfterARelease() {
    IntStream.of(1, 2, 3, 4).forEach(limit::acquire);
    assertThatThrownBy(() -> limit.acquire(5)).hasMessageContaining("too many watches");

    limit.release(1);

    assertThatCode(() -> limit.acquire(5)).doesNotThrowAnyException();
  }
}
