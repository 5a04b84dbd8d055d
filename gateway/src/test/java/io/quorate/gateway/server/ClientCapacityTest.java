package io.quorate.gateway.server;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ClientCapacityTest {
  private static final long MANY_FILES = 1 << 20;

  private static ClientCapacity of(long heapMib, long files) {
    return ClientCapacity.of(heapMib << 20, files, 2, 64 << 20);
  }

  @ParameterizedTest
  @CsvSource({
    "256, 5461, 10922",
    "672, 14336, 28672",
    "1024, 28672, 57344",
    "4096, 159744, 319488"
  })
  void theLimitsGrowWithTheHeap(long heapMib, int connections, int watches) {
    ClientCapacity capacity = of(heapMib, MANY_FILES);

    assertThat(capacity.connections(0)).isEqualTo(connections);
    assertThat(capacity.watches()).isEqualTo(watches);
  }

  @Test
  void aSettingCanOnlyLowerTheLimit() {
    ClientCapacity capacity = of(672, MANY_FILES);

    assertThat(capacity.connections(100)).isEqualTo(100);
    assertThat(capacity.connections(1_000_000)).isEqualTo(capacity.heapConnections());
  }

  @Test
  void theRemedyNamesWhatLimits() {
    ClientCapacity fewFiles = of(1024, 4_096);

    assertThat(fewFiles.connections(0)).isEqualTo(3_072);
    assertThat(fewFiles.remedy(3_072)).contains("open files");
    assertThat(fewFiles.remedy(100)).contains("limits.max_connections");
    assertThat(of(1024, MANY_FILES).remedy(28_672)).contains("-Xmx");
  }
}
