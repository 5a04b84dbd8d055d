package io.quorate.gateway.admin.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.admin.Health;
import io.quorate.client.admin.LeaderChangeInfo;
import io.quorate.gateway.fake.TestCluster;
import io.quorate.internal.v1.LeaderChangeStatus;
import io.quorate.model.health.ClusterObservation;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** In each change of g1, n2 has become the leader. */
final class LeaderChangeAssessmentTest {
  private static final long MINUTE_MS = 60_000;

  private final TestCluster cluster = new TestCluster(3);

  /** Lets a node report a change in the minute that has the number of its term. */
  private void report(String nodeId, long term, String previousId, String cause) {
    cluster.replica(
        "g1",
        nodeId,
        replica ->
            replica.addLeaderChanges(
                LeaderChangeStatus.newBuilder()
                    .setTerm(term)
                    .setLeaderId("n2")
                    .setPreviousId(previousId)
                    .setCause(cause)
                    .setUnplanned(!Set.of("start", "balance").contains(cause))
                    .setAtMs(term * MINUTE_MS)));
  }

  private List<LeaderChangeInfo> changes() {
    return cluster.view().group("g1").orElseThrow().leaderChanges();
  }

  private Health healthInMinute(long minute) {
    ClusterObservation seen = cluster.observe();
    Instant now = Instant.ofEpochMilli(minute * MINUTE_MS);
    return ClusterView.assess(new ClusterObservation(now, seen.catalog(), seen.nodes())).health();
  }

  @Test
  void theNewLeaderKnowsTheCauseBest() {
    report("n1", 2, "n3", "leader_silent");
    report("n2", 2, "n3", "disk");
    report("n3", 2, "n3", "leader_silent");

    assertThat(changes())
        .containsExactly(
            new LeaderChangeInfo(
                2, "n2", "n3", "disk", "the disk of n3 was slow", true, "1970-01-01T00:02:00Z"));
  }

  @Test
  void aRestartedLeaderLeavesTheCauseToTheOthers() {
    report("n2", 2, "", "start");
    report("n3", 2, "n1", "leader_gone");

    assertThat(changes()).extracting(LeaderChangeInfo::cause).containsExactly("leader_gone");
  }

  @Test
  void onlyTheNewestChangesAreListed() {
    for (int term = 1; term <= 20; term++) {
      report(term <= 10 ? "n1" : "n3", term, "n1", "balance");
    }

    assertThat(changes()).extracting(LeaderChangeInfo::term).hasSize(16).startsWith(20L, 19L);
  }

  @Test
  void fourUnplannedChangesInAQuarterOfAnHourAreANotice() {
    report("n2", 1, "", "start");
    report("n2", 2, "n1", "disk");
    report("n2", 3, "n1", "balance");
    report("n2", 4, "n3", "leader_silent");
    report("n2", 5, "n1", "disk");
    assertThat(healthInMinute(6).notices()).isEmpty();

    report("n2", 6, "n1", "disk");
    assertThat(healthInMinute(16).state()).isEqualTo("healthy");
    assertThat(healthInMinute(16).notices())
        .singleElement()
        .satisfies(notice -> {
          assertThat(notice.code()).isEqualTo("frequent_elections");
          assertThat(notice.subject()).isEqualTo("g1");
          assertThat(notice.message())
              .endsWith("the disk of n1 was slow (3), n3 stopped responding (1)");
        });
    assertThat(healthInMinute(18).notices()).isEmpty();
  }
}
