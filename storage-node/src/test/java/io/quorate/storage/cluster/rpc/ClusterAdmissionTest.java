package io.quorate.storage.cluster.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.model.catalog.ClusterIds;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;

final class ClusterAdmissionTest {

  @Test
  void admitsItsOwnClusterAndProcessesWithoutOne() {
    String own = ClusterIds.random();

    assertThat(of(own).refusal(own)).isEmpty();
    assertThat(of(own).refusal(ClusterIds.NONE)).isEmpty();
    assertThat(of(own).refusal(ClusterIds.random())).isPresent();
  }

  @Test
  void onlyAnUpgradedClusterAdmitsServersThatStateNoCluster() {
    assertThat(of(UUID.randomUUID().toString()).refusal(null)).isEmpty();
    assertThat(of(ClusterIds.random()).refusal(null)).isPresent();
  }

  @Test
  void aNodeWithoutAClusterOpensNoStreamThatCouldOutliveItsFounding() {
    assertThat(of("").refusal(ClusterIds.random())).isPresent();
    assertThat(of("").refusal(null)).isPresent();
    assertThat(of("").refusal(ClusterIds.NONE)).isEmpty();
  }

  private static ClusterAdmission of(String clusterId) {
    return new ClusterAdmission(() -> clusterId, Optional::empty);
  }
}
