package io.quorate.cli.machine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.internal.v1.MachineReply;
import io.quorate.internal.v1.SecretsStatus;
import io.quorate.internal.v1.SharedConfiguration;
import io.quorate.model.certs.RootAuthority;
import io.quorate.model.machine.MachineTokens;
import io.quorate.model.machine.SecretsStages;
import io.quorate.model.secret.MasterKeys;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a command makes of a replacement of the secrets that an earlier command has begun. */
final class RotationCommandTest {
  private final RotationCommand command = new RotationCommand.Rotate();
  private final MachineReply.Builder cluster = MachineReply.newBuilder();
  private final RootAuthority root = RootAuthority.create();

  @TempDir Path home;

  @Test
  void aReplacementThatHasEndedLongAgoIsNotTakenForTheRequestedOne() {
    cluster.getSecretsBuilder().setResult("ok");
    Optional<UnfinishedRotation> interrupted = Optional.of(begun("id"));

    cluster.setTimeMs(Duration.ofMinutes(10).toMillis());
    assertThat(command.continues(cluster.build(), interrupted)).isTrue();
    cluster.setTimeMs(Duration.ofDays(30).toMillis());
    assertThat(command.continues(cluster.build(), interrupted)).isFalse();
  }

  @Test
  void aJobThatKeepsTheRootIsNotTakenForOneThatReplacesIt() {
    command.hasNewRoot = true;
    command.areClientsReady = true;
    cluster.getSecretsBuilder().setRunning(true);

    assertThat(command.continues(cluster.build(), Optional.empty())).isFalse();
    cluster.getSecretsBuilder().getRecordBuilder().setAwaitsClients(true);
    assertThat(command.continues(cluster.build(), Optional.empty())).isTrue();
  }

  @Test
  void anEarlierRecoveryFileDoesNotBringBackTheRootThatAJobReplaces() throws Exception {
    Files.createDirectories(home.resolve("etc/quorate"));
    SharedConfiguration shared = saveRecoveryFile();
    SecretsStatus.Builder job = SecretsStatus.newBuilder().setRunning(true);
    job.getRecordBuilder()
        .setStage(SecretsStages.first(1))
        .setSignerPin(MachineTokens.pin(RootAuthority.create().certificate()));

    try (MachineFiles files = MachineFiles.open(home)) {
      files.write("ca.pem", shared.getFilesOrThrow("ca.pem"));

      assertThatThrownBy(() -> NewAuthority.usual(recoveryFile(), files, job.build()))
          .hasMessageContaining("is replacing");
      job.getRecordBuilder().setSignerPin(MachineTokens.pin(root.certificate()));
      assertThat(NewAuthority.usual(recoveryFile(), files, job.build()).signer().certificate())
          .isEqualTo(root.certificate());
    }
  }

  @Test
  void aFileWithOtherSecretsIsNotUpdated() throws IOException {
    String keyId =
        MasterKeys.parse(saveRecoveryFile().getFilesOrThrow("master.key")).keyIds().get(0);
    assertThat(begun(keyId).committed()).contains(recoveryFile());

    saveRecoveryFile();

    assertThat(begun(keyId).committed()).isEmpty();
  }

  private UnfinishedRotation begun(String masterKeyId) {
    return new UnfinishedRotation(1, 1, masterKeyId, recoveryFile().toString(), "", false);
  }

  private Path recoveryFile() {
    return home.resolve(RecoveryFile.DEFAULT_NAME);
  }

  private SharedConfiguration saveRecoveryFile() throws IOException {
    SharedConfiguration shared = ClusterOptions.newSecrets(root);
    return RecoveryFile.of(cluster.setShared(shared).build())
        .withRoot(root)
        .write(recoveryFile())
        .shared();
  }
}
