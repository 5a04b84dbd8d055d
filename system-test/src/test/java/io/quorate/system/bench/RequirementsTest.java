package io.quorate.system.bench;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;

final class RequirementsTest {
  private static final Path DATA = Path.of("/data");
  private final Requirements requirements = new Requirements(10, 4);

  @Test
  void exactlyEnoughIsEnough() {
    assertThat(requirements.shortage(DATA, false, 10, 4)).isEmpty();
  }

  @Test
  void aSmallDiskIsNamed() {
    assertThat(requirements.shortage(DATA, false, 9, 4))
        .contains("it needs 10 GiB in /data, but 9 GiB are free");
  }

  @Test
  void dataInMemoryCountsAsMemory() {
    assertThat(requirements.shortage(DATA, true, 10, 13))
        .contains("it needs 14 GiB of memory, but 13 GiB are available");
  }

  @Test
  void aBenchmarkThatDoesNotFitDoesNotStart() {
    assertThat(
            new Benchmarks().commandLine().execute("replacement", "--megabytes", "1000000000000"))
        .isEqualTo(2);
  }
}
