package io.quorate.cli.prefix;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.client.RestoreInProgressException;
import io.quorate.proto.error.ErrorCode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class OutageReportTest {
  private final List<String> log = new ArrayList<>();
  private final OutageReport report = new OutageReport(log::add, Duration.ofSeconds(100));

  private void failAt(int seconds) {
    report.failed(ErrorCode.UNAVAILABLE.error("down"), TimeUnit.SECONDS.toNanos(seconds));
  }

  @Test
  void warnsOnceAMinute() {
    IntStream.range(0, 100).forEach(this::failAt);
    assertThat(log).hasSize(2);
  }

  @Test
  void theLimitIsForOneOutage() {
    failAt(0);
    report.succeeded();
    failAt(500);
    assertThatThrownBy(() -> failAt(600)).hasMessageContaining("--max-outage");
  }

  @Test
  void aRevertGetsAWarningOnlyIfItLasts() {
    var reverting = new RestoreInProgressException();
    report.failed(reverting, 0);
    report.succeeded();
    report.failed(reverting, TimeUnit.SECONDS.toNanos(50));
    report.failed(reverting, TimeUnit.SECONDS.toNanos(79));
    assertThat(log).isEmpty();
    report.failed(reverting, TimeUnit.SECONDS.toNanos(80));
    assertThat(log).hasSize(1);
  }
}
