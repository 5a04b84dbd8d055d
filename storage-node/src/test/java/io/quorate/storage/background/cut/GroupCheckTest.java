package io.quorate.storage.background.cut;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.internal.v1.ConfirmRequest;
import io.quorate.internal.v1.RoundReply;
import io.quorate.storage.data.apply.MachineFixture;
import io.quorate.storage.data.apply.state.StateView;
import io.quorate.storage.data.command.Command;
import io.quorate.storage.data.command.Command.Pause.Step;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class GroupCheckTest {
  private static final int PAUSED = 1;

  @Test
  void noCutOfATenantLiesWithinItsPause(@TempDir Path directory) {
    MachineFixture fixture = new MachineFixture(directory);
    fixture.apply(
        new Command.AssignShards(PAUSED, 0, 0, 1, true),
        new Command.Pause(Step.BEGIN, PAUSED, 7, 1));
    long within = fixture.machine().position().revision();
    ConfirmRequest.Builder periodic = ConfirmRequest.newBuilder().setMayExcludeBusy(true);

    assertThat(verdict(fixture, within, periodic).getBusyTenantsList()).containsExactly(PAUSED);
    assertThat(verdict(fixture, within, backupOf(0)).getChangedList()).containsExactly("g1");
    assertThat(verdict(fixture, within, backupOf(PAUSED + 1)).getChangedList()).isEmpty();

    fixture.apply(new Command.Pause(Step.COMMIT, PAUSED, 7));

    assertThat(verdict(fixture, within, backupOf(PAUSED)).getChangedList()).containsExactly("g1");
    assertThat(verdict(fixture, within + 1, backupOf(PAUSED)).getChangedList()).isEmpty();
  }

  @Test
  void aPauseMakesPeriodicCutsNeitherHoldWritesNorPauseCommits(@TempDir Path directory) {
    MachineFixture fixture = new MachineFixture(directory);
    fixture.apply(
        new Command.AssignShards(PAUSED, 0, 0, 1, true),
        new Command.Pause(Step.BEGIN, PAUSED, 7, 1));
    long within = fixture.machine().position().revision();
    ConfirmRequest request =
        ConfirmRequest.newBuilder()
            .setMayExclude(true)
            .setMayExcludeBusy(true)
            .putPreviousRevisions("g1", within)
            .build();
    GroupCheck check = GroupCheck.of("g1", fixture.machine(), within, request, new StuckCommits());
    CutPacing pacing = new CutPacing(0);

    try (StateView view = fixture.machine().view()) {
      pacing.ended(check.reply(view), true, 0);
    }

    assertThat(pacing.hasBusyTenants()).isFalse();
  }

  private static ConfirmRequest.Builder backupOf(int tenantId) {
    return ConfirmRequest.newBuilder().setTenantId(tenantId);
  }

  private static RoundReply verdict(
      MachineFixture fixture, long revision, ConfirmRequest.Builder request) {
    return GroupCheck.of("g1", fixture.machine(), revision, request.build(), new StuckCommits())
        .verdict();
  }
}
