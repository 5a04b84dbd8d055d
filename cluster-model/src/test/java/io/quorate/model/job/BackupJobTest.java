package io.quorate.model.job;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.admin.RestoreChanges;
import io.quorate.internal.v1.BackupPart;
import io.quorate.internal.v1.JobRecord;
import org.junit.jupiter.api.Test;

final class BackupJobTest {
  @Test
  void aRestoreHasCountsOnlyIfEveryGroupHasCountedAndItSucceeded() {
    JobRecord.Builder job = JobRecord.newBuilder().setJobId(1).setEndedAtMs(1).setResult("ok");
    job.getBackupBuilder()
        .addParts(BackupPart.getDefaultInstance())
        .addParts(BackupPart.getDefaultInstance());
    job.getOverwriteBuilder()
        .setRestore(true)
        .setOverwrite(true)
        .setCountedGroups(1)
        .getCountsBuilder()
        .setDeleted(3);
    assertThat(Job.of(job.build()).info().changes())
        .as("an older node restored the other group")
        .isNull();

    job.getOverwriteBuilder().setCountedGroups(2);
    assertThat(Job.of(job.build()).info().changes()).isEqualTo(new RestoreChanges(0, 0, 3, 0));
    assertThat(Job.of(job.setResult("cancelled").build()).info().changes()).isNull();
  }
}
