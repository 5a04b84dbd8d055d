package io.quorate.cli.kv;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.proto.op.Entry;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class TtlCommandTest {
  @ParameterizedTest
  @CsvSource({
    "0,0,0s",
    "29001,0,30s",
    "3599999,0,1h",
    "90061000,0,1d1h1m1s",
    "-1,0,no TTL",
    "-1,7,no TTL; attached to lease 7"
  })
  void theTimeIsRoundedUpToSeconds(long ms, long lease, String text) {
    assertThat(TtlCommand.text(new Entry.End(ms, lease))).isEqualTo(text);
  }
}
