package io.quorate.storage.control.controller;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.model.placement.ZonePreference;
import io.quorate.storage.data.raft.RaftReplica;
import io.quorate.storage.data.raft.RaftReplica.Member;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** n3 leads in zone c. n1 is in zone a, and n2 in zone b. */
final class ZoneReturnTest {
  private static final long PROBATION_MS = ZoneReturn.PROBATION_MS;
  private final ZoneReturn rule = new ZoneReturn();
  private List<String> zones = List.of("a", "b");
  private Set<String> excluded = Set.of();
  private Member first = voter("n1", true, true);
  private long term = 5;
  private long nowMs;

  private static Member voter(String id, boolean isAlive, boolean hasApplied) {
    return new Member(id, false, 1, 2, isAlive, 0, hasApplied, false);
  }

  private Set<String> targets() {
    List<Member> members = List.of(first, voter("n2", true, true), voter("n3", true, true));
    return rule.targets(
        "n3",
        new RaftReplica.Status("leader", term, "n3", 900, 900, 1, 900, term, 0, 0, members),
        new ZonePreference(zones, Map.of("n1", "a", "n2", "b", "n3", "c")),
        excluded,
        nowMs);
  }

  private long waitMs() {
    long startMs = nowMs;
    while (targets().isEmpty() && nowMs - startMs < ZoneReturn.RECENT_MS) {
      nowMs += 1_000;
    }
    return nowMs - startMs;
  }

  @Test
  void theBestZoneTakesOverAfterItsProbation() {
    assertThat(waitMs()).isEqualTo(PROBATION_MS);
    assertThat(targets()).containsExactly("n1");
  }

  @Test
  void theSecondZoneStandsInForAVoterThatCannotLead() {
    assertThat(waitMs()).isEqualTo(PROBATION_MS);
    for (Member unfit :
        List.of(
            voter("n1", true, false),
            voter("n1", false, true),
            new Member("n1", true, 1, 2, true))) {
      first = unfit;
      assertThat(targets()).containsExactly("n2");
      nowMs += PROBATION_MS;
      assertThat(targets()).containsExactly("n2");
    }
  }

  @Test
  void noLeaderMovesToADrainedNodeOrBetweenUnlistedZones() {
    zones = List.of("a");
    excluded = Set.of("n1");
    assertThat(waitMs()).isEqualTo(ZoneReturn.RECENT_MS);
  }

  @Test
  void aSilenceRestartsTheProbation() {
    zones = List.of("a");
    assertThat(waitMs()).isEqualTo(PROBATION_MS);
    first = voter("n1", false, false);
    assertThat(targets()).isEmpty();
    first = voter("n1", true, true);
    assertThat(waitMs()).isEqualTo(PROBATION_MS);
  }

  @Test
  void anUnstableZoneWaitsLongerUpToALimit() {
    for (int factor : List.of(1, 2, 4, 8, 16, 32, 32)) {
      assertThat(waitMs()).isEqualTo(factor * PROBATION_MS);
      rule.attempted(nowMs);
      term += 2;
    }
    nowMs += ZoneReturn.RECENT_MS;
    assertThat(waitMs()).isEqualTo(PROBATION_MS);
  }

  @Test
  void aManualTransferLastsFiveMinutes() {
    rule.hold(zones, term++, nowMs);
    assertThat(waitMs()).isEqualTo(ZoneReturn.HOLD_MS);
  }

  @Test
  void aLaterElectionEndsTheHold() {
    rule.hold(zones, term, nowMs);
    term += 2;
    assertThat(waitMs()).isEqualTo(PROBATION_MS);
  }

  @Test
  void otherZonesEndTheHold() {
    rule.hold(zones, term++, nowMs);
    zones = List.of("b");
    assertThat(waitMs()).isEqualTo(PROBATION_MS);
  }
}
