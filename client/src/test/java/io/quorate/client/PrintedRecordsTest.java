package io.quorate.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.admin.JoinTokenInfo;
import io.quorate.proto.op.Condition;
import java.util.List;
import org.junit.jupiter.api.Test;

final class PrintedRecordsTest {
  @Test
  void aKeyValueShowsItsKeyAndOnlyTheSizeOfItsValue() {
    var record = new KeyValue("city/Köln".getBytes(UTF_8), "secret".getBytes(UTF_8), 7, 3, 2);

    assertThat(record.toString())
        .startsWith("KeyValue[key=city/Köln, value=<6 bytes>, modRevision=7, createRevision=3,");
  }

  @Test
  void binaryKeysAndLineEndsAreEscaped() {
    List<byte[]> keys = List.of(new byte[] {'a', -1}, "b\nc".getBytes(UTF_8));

    assertThat(new LeaseInfo(1, 2, 2, keys, false).toString()).contains("keys=[a%FF, b%0Ac]");
  }

  @Test
  void aConditionShowsItsRevisions() {
    assertThat(new Condition.Revisions(new long[] {4, 9}))
        .hasToString("Revisions[revisions=[4, 9]]");
  }

  @Test
  void aJoinTokenIsNotShown() {
    assertThat(new JoinTokenInfo("secret", "2030-01-01T00:00:00Z").toString())
        .doesNotContain("secret");
  }
}
