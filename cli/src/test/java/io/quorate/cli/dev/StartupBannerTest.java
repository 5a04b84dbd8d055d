package io.quorate.cli.dev;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class StartupBannerTest {
  @Test
  void namesTheMetricsOfEachProcess() {
    Topology topology = Topology.plan(1, 1, 8080, false, new AtomicInteger(7000)::incrementAndGet);

    assertThat(
            StartupBanner.text(new DevLayout(Path.of("data")), topology, Optional.empty(), 1, true))
        .contains("n1 http://127.0.0.1:7002/metrics", "gateway http://127.0.0.1:7003/metrics");
  }
}
