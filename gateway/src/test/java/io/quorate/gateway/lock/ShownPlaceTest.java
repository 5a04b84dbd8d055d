package io.quorate.gateway.lock;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.proto.op.Author;
import io.quorate.proto.op.Entry;
import io.quorate.proto.op.Modification;
import io.quorate.proto.queue.Candidate;
import io.quorate.proto.queue.QueueName;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class ShownPlaceTest {
  private static final Modification BY_ADA = new Modification(2_000, new Author("ada", "k1", 0));

  private static Candidate place(String value, @Nullable Modification modified) {
    return new Candidate(
        7, new Entry(new byte[] {'k'}, value.getBytes(UTF_8), 9, 5, 2, Entry.End.NEVER, modified));
  }

  private static ShownPlace holder(String value) {
    return ShownPlace.first(QueueName.Kind.LOCK, place(value, BY_ADA));
  }

  @Test
  void aHolderHasAUserAnAddressAndATime() {
    ShownPlace holder = holder("10.0.0.7 since=1001");
    assertThat(holder.text())
        .isEqualTo("ada with lease 7 from 10.0.0.7 since 1970-01-01T00:00:01.001Z");
    assertThat(holder.json().getString("api_key")).isEqualTo("k1");
    assertThat(holder.message().getUser()).isEqualTo("ada");
    assertThat(holder.message().getSinceMs()).isEqualTo(1_001);
    assertThat(holder("fe80:0:0:0:0:0:0:1%eth0").address()).isEqualTo("fe80:0:0:0:0:0:0:1%eth0");
  }

  @Test
  void theTimeOfAWaitIsNotShownAsThatOfTheLock() {
    String note = "10.0.0.7 waiting since=1001";
    assertThat(ShownPlace.waiter(place(note, BY_ADA)).sinceMs()).isEqualTo(1_001);
    assertThat(holder(note).sinceMs()).isZero();
  }

  @ParameterizedTest
  @ValueSource(strings = {"cafe", "10.0.0.7:80", "10.0.0.7\n", " since=2001"})
  void aValueThatAUserWroteIsNotShown(String value) {
    assertThat(holder(value).address()).isEmpty();
    assertThat(holder(value).sinceMs()).isEqualTo(2_000);
  }

  @Test
  void theValueOfALeaderIsNoAddress() {
    assertThat(ShownPlace.first(QueueName.Kind.ELECTION, place("10.0.0.7", BY_ADA)).text())
        .isEqualTo("ada with lease 7 since revision 5");
  }

  @Test
  void aKeyOfAnEarlierReleaseHasNoDetails() {
    ShownPlace holder = ShownPlace.first(QueueName.Kind.LOCK, place("", null));
    assertThat(holder.json().fieldNames()).containsExactly("key", "lease", "fencing_token");
    assertThat(holder.text()).isEqualTo("lease 7 since revision 5");
  }
}
