package io.quorate.storage.control.controller;

import static io.quorate.storage.control.controller.RecentImpairments.PROBATION_MS;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.storage.data.raft.RaftReplica.Member;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

final class RecentImpairmentsTest {
  private static final Set<String> CANDIDATES = Set.of("n2", "n3");

  private final RecentImpairments impaired = new RecentImpairments();

  @Test
  void aNodeThatStallsAgainAndAgainIsNoCandidateInBetween() {
    observe(true, 0);
    observe(false, PROBATION_MS - 1);
    assertThat(impaired.without(CANDIDATES)).containsExactly("n2");

    observe(true, PROBATION_MS);
    observe(false, 2 * PROBATION_MS - 1);
    assertThat(impaired.without(CANDIDATES)).containsExactly("n2");

    observe(false, 2 * PROBATION_MS);
    assertThat(impaired.without(CANDIDATES)).isEqualTo(CANDIDATES);
  }

  private void observe(boolean isThirdImpaired, long nowMs) {
    impaired.observe(List.of(member("n2", false), member("n3", isThirdImpaired)), nowMs);
  }

  private static Member member(String nodeId, boolean isImpaired) {
    return new Member(nodeId, false, 1, 2, true, 0, true, isImpaired);
  }
}
