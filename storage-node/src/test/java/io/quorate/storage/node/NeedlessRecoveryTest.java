package io.quorate.storage.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.internal.v1.CatalogChange;
import io.quorate.internal.v1.GroupRecord;
import io.quorate.internal.v1.JobRecord;
import io.quorate.internal.v1.WantedMembers;
import io.quorate.testreport.SlowTest;
import io.quorate.testreport.Suite;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Recoveries of g1 from n3, although its other voters are not lost. */
@SlowTest
@Tag(Suite.RAFT)
class NeedlessRecoveryTest {
  @TempDir Path directory;
  private TestCluster cluster;
  private ClusterOperator operator;

  @BeforeEach
  void start() {
    cluster = new TestCluster(directory, "dev", 3, 1).patient();
    operator = new ClusterOperator(cluster);
    cluster.startAndAwaitReady();
    operator.setVoters("meta", List.of("n1"));
    operator.put("old");
  }

  @AfterEach
  void close() {
    cluster.close();
  }

  @Test
  void theLeaderOfMetaRejectsIt() {
    assertThatThrownBy(() -> operator.changeOnce(recovery())).hasMessageContaining("quorum");

    assertThat(operator.group("g1").hasChange()).isFalse();
  }

  @Test
  void theSurvivorRejectsItIfTheGroupHasComeBack() {
    GroupRecord before = operator.group("g1");
    cluster.stop("n3");
    cluster.stop("n2");
    JobRecord job = operator.change(recovery()).getJob();
    cluster.start("n2");
    long revision = operator.put("new");

    cluster.start("n3");

    JobRecord ended = operator.ended(job);
    assertThat(ended.getResult()).isEqualTo("conflict");
    assertThat(ended.getError()).contains("g1 was not recovered");
    TestCluster.eventually(
        20_000, "former record", () -> assertThat(operator.group("g1")).isEqualTo(before));
    assertThat(cluster.replica(cluster.leaderOf("g1"), "g1").getMembersList()).hasSize(3);
    assertThat(operator.get().getModRevision()).isEqualTo(revision);
    assertThat(cluster.directoryOf("n3").resolve("groups/g1/recovering")).doesNotExist();
  }

  private static CatalogChange.Builder recovery() {
    return CatalogChange.newBuilder()
        .setChangeMembers(
            ClusterOperator.membersRequest(
                WantedMembers.newBuilder().setGroupId("g1").addVoters("n3").setSurvivor("n3")));
  }
}
