package io.quorate.gateway.admin.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.admin.MetricsInfo;
import io.quorate.internal.v1.MetricsReply;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

class TimeAxisTest {
  private static final long NOW = 600_000_000;
  private final TimeAxis axis = TimeAxis.endingAt(NOW, "20s");

  private static MetricsReply reply(String key, long firstMs, Float... values) {
    return MetricsReply.newBuilder()
        .setFirstMs(firstMs)
        .addSeries(MetricsReply.Series.newBuilder().setKey(key).addAllValues(List.of(values)))
        .build();
  }

  private MetricsInfo.Series placed(MetricsReply reply, long sinceMs) {
    return axis.series(reply, UnaryOperator.identity(), sinceMs).get(0);
  }

  @Test
  void aSeriesIsCutOrPaddedToTheRange() {
    assertThat(placed(reply("k", NOW - 25_000, 1f, 0.123456f, Float.NaN, 1_234_567f), 0).values())
        .containsExactly(0.1235, null, 1_234_567.0);
    assertThat(placed(reply("k", NOW - 10_000, 1f), 0).values()).containsExactly(null, null, 1.0);
  }

  @Test
  void aTenantSeesNothingOfAnEarlierOneWithItsId() {
    assertThat(placed(reply("k", NOW - 20_000, 1f, 2f, 3f), NOW - 10_000).values())
        .containsExactly(null, null, 3.0);
  }

  @Test
  void theSeriesOfAnEarlierReleaseAreLeftOut() {
    assertThat(axis.series(reply("", NOW, 1f), UnaryOperator.identity(), 0)).isEmpty();
  }

  @Test
  void aLongerRangeIsADay() {
    assertThat(TimeAxis.endingAt(NOW, "30d"))
        .isEqualTo(new TimeAxis(NOW - 86_400_000, NOW, 300_000));
  }
}
