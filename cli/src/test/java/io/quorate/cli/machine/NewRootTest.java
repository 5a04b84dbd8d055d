package io.quorate.cli.machine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.internal.v1.MachineReply;
import io.quorate.internal.v1.SharedConfiguration;
import io.quorate.model.certs.RootAuthority;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The root's key, from the first step of {@code init} to later recovery files. */
final class NewRootTest {
  private final RootAuthority root = RootAuthority.create();

  @TempDir Path directory;
  @AutoClose private MachineFiles files;
  private Path first;
  private Path second;
  private RecoveryFile exported;

  @BeforeEach
  void beginAnInit() throws Exception {
    Files.createDirectories(directory.resolve("etc/quorate"));
    files = MachineFiles.open(directory);
    first = directory.resolve("first.json");
    second = directory.resolve("second.json");
    SharedConfiguration shared = ClusterOptions.newSecrets(root);
    new NewRoot(files, first).save(root, shared);
    files.write("ca.pem", shared.getFilesOrThrow("ca.pem"));
    exported =
        RecoveryFile.of(MachineReply.newBuilder().setClusterId("c").setShared(shared).build());
  }

  @Test
  void aRepetitionInAnotherDirectoryTakesTheRootAlong() throws IOException {
    NewRoot repeated = new NewRoot(files, second);
    assertThat(repeated.choose().certificate()).isEqualTo(root.certificate());

    var _ = exported.withRoot(repeated.saved().orElseThrow()).write(second);
    repeated.finish();

    assertThat(first).doesNotExist();
    assertThat(RecoveryFile.read(second).missingRoot(files)).isEmpty();
  }

  @Test
  void aFileKeepsItsRootWhenItIsSavedAgain() throws IOException {
    var _ = exported.write(first);
    new NewRoot(files, first).finish();

    assertThat(RecoveryFile.read(first).clusterId()).isEqualTo("c");
    assertThat(RecoveryFile.rootIn(first).map(RootAuthority::certificate))
        .contains(root.certificate());
  }

  @Test
  void aFileWithoutTheClustersRootGetsAWarning() throws IOException {
    assertThat(exported.write(second).missingRoot(files)).isPresent();
    assertThat(exported.withRoot(RootAuthority.create()).missingRoot(files)).isPresent();
  }

  @Test
  void aDamagedFileWithARootIsNotOverwritten() throws IOException {
    String damaged = Files.readString(first).substring(1);
    Files.writeString(first, damaged);

    assertThatThrownBy(() -> exported.write(first)).hasMessageContaining("damaged");
    assertThat(first).hasContent(damaged);
  }

  @Test
  void anotherClusterNeverGetsTheRootOfAFinishedOne() throws IOException {
    var _ = exported.write(first);

    assertThat(new NewRoot(files, first).choose().certificate()).isNotEqualTo(root.certificate());
    assertThatThrownBy(() -> RecoveryFile.requireWritable(first, ClusterOptions.newSecrets(root)))
        .hasMessageContaining("other keys");
  }
}
