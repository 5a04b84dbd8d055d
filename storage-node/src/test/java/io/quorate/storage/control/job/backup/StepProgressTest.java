package io.quorate.storage.control.job.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.internal.v1.BackupWork;
import io.quorate.internal.v1.CatalogView;
import io.quorate.storage.data.apply.state.Usage;
import org.junit.jupiter.api.Test;

final class StepProgressTest {
  private static final long SECOND = 1_000_000_000;

  private final StepProgress progress = new StepProgress(new Usage(10_000, 1_000_000), 0);

  @Test
  void theRateIgnoresTheTimeInTheQueueAndFollowsAChange() {
    progress.sample(0, 60 * SECOND);
    progress.sample(100, 61 * SECOND);
    assertThat(progress.report(100).getBytesDone()).isEqualTo(10_000);
    assertThat(progress.report(100).getBytesPerSecond()).isEqualTo(10_000);

    for (int second = 1; second <= 15; second++) {
      progress.sample(100 + 500L * second, (61 + second) * SECOND);
    }
    assertThat(progress.report(7_600).getBytesPerSecond()).isBetween(49_000L, 50_000L);
  }

  @Test
  void aRetryStartsAgainWithoutANegativeRate() {
    progress.sample(5_000, SECOND);
    progress.sample(10, 2 * SECOND);
    assertThat(progress.report(10).getBytesPerSecond()).isZero();
  }

  @Test
  void moreKeysThanEstimatedDoNotExceedTheTotal() {
    assertThat(progress.report(20_000).getBytesDone()).isEqualTo(1_000_000);
  }

  @Test
  void aGroupRestoresTheShareOfItsShards() {
    CatalogView.Builder catalog = CatalogView.newBuilder();
    catalog.addRoutesBuilder().setTenantId(5).setGroupId("g1").setLastShard(3);
    catalog.addRoutesBuilder().setTenantId(5).setGroupId("g2").setFirstShard(4).setLastShard(15);
    catalog.addRoutesBuilder().setTenantId(6).setGroupId("g1").setLastShard(15);
    BackupWork.Builder work = BackupWork.newBuilder();
    work.getTenantBuilder().setTenantId(5).setShards(16);
    work.getSizeBuilder().setKeys(100).setBytes(8_000);
    assertThat(StepProgress.shareOfBackup(work.build(), "g1", catalog.build()))
        .isEqualTo(new Usage(25, 2_000));

    work.getSizeBuilder().setReadByEachGroup(true);
    assertThat(StepProgress.shareOfBackup(work.build(), "g1", catalog.build()))
        .isEqualTo(new Usage(100, 2_000));
  }
}
