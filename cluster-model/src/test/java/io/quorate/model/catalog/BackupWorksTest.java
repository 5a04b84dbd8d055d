package io.quorate.model.catalog;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.quorate.internal.v1.BackupWork;
import io.quorate.internal.v1.JobRecord;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import java.util.List;
import org.junit.jupiter.api.Test;

class BackupWorksTest {
  private static final JobRecord IN_PLACE =
      JobRecord.newBuilder()
          .setJobId(7)
          .setBackup(BackupWork.newBuilder().setBackupId("saved").addGroups("g1"))
          .setOverwrite(BackupWork.newBuilder().setBackupId("old").setOverwrite(true))
          .build();

  @Test
  void aRestoreInPlaceSavesThePresentKeysFirst() {
    assertThat(BackupWorks.current(IN_PLACE).getBackupId()).isEqualTo("saved");
    JobRecord.Builder saved = IN_PLACE.toBuilder();
    saved.getBackupBuilder().clearGroups();
    assertThat(BackupWorks.current(saved).getBackupId()).isEqualTo("old");
    assertThat(BackupWorks.last(IN_PLACE).getBackupId()).isEqualTo("old");
  }

  @Test
  void aBackupThatAJobNeedsStays() {
    for (String backupId : List.of("saved", "old")) {
      QuorateException refused =
          catchThrowableOfType(
              QuorateException.class, () -> BackupWorks.requireUnused(List.of(IN_PLACE), backupId));
      assertThat(refused.code()).isEqualTo(ErrorCode.BACKUP_IN_USE);
      assertThat(refused).hasMessageContaining("job 7 uses backup " + backupId);
    }
    assertThatCode(() -> BackupWorks.requireUnused(List.of(IN_PLACE), "another"))
        .doesNotThrowAnyException();
  }
}
