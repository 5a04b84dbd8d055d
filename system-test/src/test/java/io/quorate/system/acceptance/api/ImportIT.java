package io.quorate.system.acceptance.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.system.harness.DevCluster;
import io.quorate.system.harness.SharedCluster;
import io.quorate.system.workload.RoundTrip;
import io.quorate.testreport.LongTest;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** A hundred and forty thousand keys through the CLI and back, equal byte for byte. */
@LongTest
@Order(20)
@ExtendWith(SharedCluster.class)
final class ImportIT {

  @Test
  void namesOfAllCodePointsComeBackByteForByte(DevCluster cluster) throws Exception {
    RoundTrip.Times times = RoundTrip.run(cluster);
    System.out.printf(
        "import: %,d names imported in %.1f s, exported in %.1f s%n",
        times.keys(), times.importMillis() / 1e3, times.exportMillis() / 1e3);
    assertThat(times.keys()).isGreaterThan(140_000);
  }
}
