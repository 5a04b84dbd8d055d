package io.quorate.storage.data.raft.jraft;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;

final class QuorumTripTest {
  private final QuorumTrip trip = new QuorumTrip();
  private long nowNanos;

  private long afterHeartbeats(Map<String, Integer> trips) {
    for (int i = 0; i < 60; i++) {
      nowNanos += 100_000_000;
      trips.forEach((node, nanos) -> trip.replied(node, nowNanos - nanos, nowNanos));
    }
    return trip.nanos(nowNanos);
  }

  @Test
  void theNearestMajorityCounts() {
    assertThat(afterHeartbeats(Map.of("n2", 2, "n3", 30, "n4", 80, "n5", 90))).isEqualTo(30);
  }

  @Test
  void silentVotersDoNotCount() {
    assertThat(afterHeartbeats(Map.of("n2", 2, "n3", 80))).isEqualTo(2);
    assertThat(afterHeartbeats(Map.of("n3", 80))).isEqualTo(80);
    assertThat(afterHeartbeats(Map.of())).isZero();
  }
}
