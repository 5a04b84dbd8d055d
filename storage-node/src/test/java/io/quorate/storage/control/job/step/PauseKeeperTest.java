package io.quorate.storage.control.job.step;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.JobRecord;
import io.quorate.storage.background.backup.GroupHarness;
import io.quorate.storage.data.apply.state.TenantPause;
import io.quorate.storage.data.apply.state.TenantPause.Phase;
import io.quorate.storage.data.command.Command;
import io.quorate.storage.data.command.Command.Pause.Step;
import io.quorate.storage.data.group.Group;
import io.quorate.storage.platform.throttle.BackgroundThrottle;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PauseKeeperTest {
  private static final int TENANT = 11;
  private static final long JOB = 7;
  private static final long CATALOG_REVISION = 20;

  private final PauseKeeper keeper = new PauseKeeper(BackgroundThrottle.unlimited(), () -> false);
  private final CompletableFuture<Phase> end = new CompletableFuture<>();

  @TempDir Path directory;
  private Group group;

  @BeforeEach
  void pause() {
    group = GroupHarness.emptyGroup("g1", directory);
    for (Command command :
        List.of(
            new Command.AssignShards(TENANT, 0, 0, 1, true),
            new Command.Pause(Step.BEGIN, TENANT, JOB, CATALOG_REVISION))) {
      var _ = group.propose(command).toCompletableFuture().join();
    }
    group.onPublished(position -> {
      TenantPause pause = group.machine().ownership().pause(TENANT);
      if (!pause.isActive()) {
        end.complete(pause.phase());
      }
    });
  }

  @AfterEach
  void close() {
    keeper.stop();
    group.close();
  }

  private static CatalogView.Builder view(long revision) {
    return CatalogView.newBuilder().setRevision(revision);
  }

  @Test
  void neitherARunningJobNorAnOldCatalogEndsAPauseBeforeItsCommit() throws Exception {
    JobRecord.Builder job = JobRecord.newBuilder().setJobId(JOB);
    keeper.tick(group, view(CATALOG_REVISION - 1).build());
    keeper.tick(group, view(CATALOG_REVISION + 1).addJobs(job).build());

    job.getOverwriteBuilder().setCommitting(true);
    keeper.tick(group, view(CATALOG_REVISION + 2).addJobs(job).build());

    assertThat(end.get(1, TimeUnit.MINUTES)).isEqualTo(Phase.COMMITTED);
  }

  @Test
  void aPauseWhoseJobHasEndedIsRolledBack() throws Exception {
    keeper.tick(group, view(CATALOG_REVISION + 1).build());

    assertThat(end.get(1, TimeUnit.MINUTES)).isEqualTo(Phase.ROLLED_BACK);
  }
}
