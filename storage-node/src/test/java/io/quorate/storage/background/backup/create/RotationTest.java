package io.quorate.storage.background.backup.create;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.internal.v1.BackupCreator;
import io.quorate.internal.v1.BackupWork;
import io.quorate.internal.v1.Cut;
import io.quorate.internal.v1.ManualBackup;
import io.quorate.storage.background.backup.store.BackupId;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class RotationTest {
  private static final BackupCreator CRON =
      BackupCreator.newBuilder().setTenantId(3).setUsername("cron").setCreatedAtMs(5).build();

  private static String id(long jobId) {
    return BackupId.of("a", 0, "3f9a1c00", jobId, Optional.of(Cut.getDefaultInstance()));
  }

  private static ManualBackup.Builder own(long jobId) {
    return ManualBackup.newBuilder().setBackupId(id(jobId)).setCreator(CRON).setRotates(true);
  }

  private static List<String> expired(int keep, ManualBackup.Builder... recorded) {
    BackupWork work =
        BackupWork.newBuilder().setBackupId(id(99)).setCreator(CRON).setKeepOwn(keep).build();
    return Rotation.expired(work, Stream.of(recorded).map(ManualBackup.Builder::build).toList());
  }

  @Test
  void theNewBackupCountsAndJobIdsGiveTheOrder() {
    assertThat(expired(2, own(10), own(8).setCreatedAtMs(7), own(9))).containsExactly(id(9), id(8));
  }

  @Test
  void onlyTheCallersRotatingBackupsOfTheSubjectExpire() {
    assertThat(
            expired(
                1,
                own(1).setRotates(false),
                own(2).setGroup("g1"),
                own(3).setCreator(CRON.toBuilder().setUsername("ada")),
                own(4).setCreator(CRON.toBuilder().setTenantId(1)),
                own(5).setCreator(CRON.toBuilder().setCreatedAtMs(4)),
                own(6)))
        .containsExactly(id(6));
  }
}
