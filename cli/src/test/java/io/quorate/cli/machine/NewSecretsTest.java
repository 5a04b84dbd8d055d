package io.quorate.cli.machine;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.quorate.internal.v1.LoadedSecrets;
import io.quorate.internal.v1.MachineRecord;
import io.quorate.internal.v1.MachineSecrets;
import io.quorate.internal.v1.RotationPlan;
import io.quorate.internal.v1.SealedSecrets;
import io.quorate.internal.v1.SecretsStage;
import io.quorate.internal.v1.SecretsStage.Phase;
import io.quorate.internal.v1.SecretsStatus;
import io.quorate.internal.v1.SharedConfiguration;
import io.quorate.model.certs.RootAuthority;
import io.quorate.model.certs.Signer;
import io.quorate.model.machine.MachineTokens;
import io.quorate.model.machine.SecretsStages;
import io.quorate.model.machine.SharedFile;
import io.quorate.model.secret.MasterKeys;
import io.quorate.runtime.admission.SecretsWatch;
import io.quorate.testreport.SlowTest;
import io.quorate.testreport.Suite;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a machine gets when the secrets are replaced, and what it accepts. */
final class NewSecretsTest {
  private static final Machine MACHINE =
      new Machine(
          "h1",
          List.of(),
          Map.of(
              ServerKind.NODE, new Machine.Addresses("127.0.0.1:1", "127.0.0.1:1", "127.0.0.1:2")));

  private final RootAuthority root = RootAuthority.create();
  private final MachineKey key = MachineKey.generate();

  @TempDir Path home;
  @AutoClose private MachineFiles files;
  private SharedConfiguration shared;

  @BeforeEach
  void setUp() throws Exception {
    Files.createDirectories(home.resolve("etc/quorate"));
    files = MachineFiles.open(home);
    shared = ClusterOptions.newSecrets(root);
    ServerConfigs configs = new ServerConfigs(files, MACHINE);
    configs.writeSecrets(shared);
    configs.writeMembers(shared, "", List.of());
  }

  @Test
  void aMachineWithOnlyAGatewayGetsNeitherTheAuthoritysKeyNorTheBackupKey() throws IOException {
    RotationPlan.Builder plan = RotationPlan.newBuilder().setClusterId("c").setGeneration(1);
    MachineRecord.Builder gateway =
        MachineRecord.newBuilder().setName("g").setGatewayAddress("g:1");
    generate(shared).addTo(plan, List.of(gateway.setPublicKey(key.publicBytes()).build()));

    MachineSecrets got =
        SecretsSeal.open(plan.getRecipients(0).getSecrets(), "c", 1, key).secrets();
    assertThat(got.getNextMap()).containsOnlyKeys("ca.pem", "cluster.secret", "master.key");
    assertThat(got.getCurrentMap()).containsOnlyKeys("ca.pem", "cluster.secret", "master.key");
  }

  @Test
  void theKeysAreAcceptedUsedAndDroppedExceptOldBackupKeys() {
    MachineSecrets.Builder secrets = MachineSecrets.newBuilder();
    Stream.of("master.key", "backup.key")
        .forEach(name -> secrets.putCurrent(name, "old\n").putNext(name, "new\n"));

    assertThat(Stream.of(Phase.ACCEPT, Phase.USE, Phase.DROP))
        .map(phase -> SecretsStage.newBuilder().setKeys(phase).setAuthority(phase).build())
        .map(stage -> new StageFiles(secrets.build(), stage).keys("own\nold\n"))
        .map(texts -> texts.get(SharedFile.MASTER_KEY) + "|" + texts.get(SharedFile.BACKUP_KEY))
        .containsExactly(
            "old\nnew\n|old\nnew\nown\n", "new\nold\n|new\nold\nown\n", "new\n|new\nold\nown\n");
  }

  @Test
  void aMasterKeyThatEncryptsBackupsIsKept() throws IOException {
    SharedConfiguration adopted =
        shared.toBuilder().removeFiles("backup.key").putSettings("backup.directory", "/b").build();
    new ServerConfigs(files, MACHINE).writeMembers(adopted, "", List.of());

    assertThat(generate(adopted).finalFiles().get("master.key"))
        .hasLineCount(2)
        .endsWith(shared.getFilesOrThrow("master.key"));
  }

  @Test
  void aFullKeyFileIsRejectedFirst() throws IOException {
    files.write(
        "backup.key",
        Stream.generate(MasterKeys::newKey).limit(16).collect(Collectors.joining("\n")));

    assertThatThrownBy(() -> generate(shared)).hasMessageContaining("can't take another key");
  }

  @Test
  void aReplyCantKeepAKeyFromBeingReplaced() {
    assertThatThrownBy(() -> generate(shared.toBuilder().removeFiles("backup.key").build()))
        .hasMessageContaining("backup.key_file");
  }

  @Test
  void aKeyFromACommandIsRejectedFirst() {
    assertThatThrownBy(
            () -> generate(shared.toBuilder().putSettings("backup.key_command", "x").build()))
        .hasMessageContaining("backup.key_command");
  }

  @Test
  void secretsOpenOnlyForTheirMachineClusterAndGeneration() throws IOException {
    SealedSecrets sealed = seal(root.signer());

    assertThatThrownBy(() -> SecretsSeal.open(sealed, "c", 1, MachineKey.generate()))
        .hasMessageContaining("for another");
    assertThatThrownBy(() -> SecretsSeal.open(sealed, "d", 1, key))
        .hasMessageContaining("for another");
    assertThatThrownBy(() -> SecretsSeal.open(sealed, "c", 2, key))
        .hasMessageContaining("for another");
    SealedSecrets changed =
        sealed.toBuilder().setEnvelope(seal(root.signer()).getEnvelope()).build();
    assertThatThrownBy(() -> SecretsSeal.open(changed, "c", 1, key))
        .hasMessageContaining("signature");
  }

  /** The resource has a machine's public key, its private key, and secrets of format 1. */
  @Test
  void theFormatsAreStable() throws IOException {
    List<String> lines;
    try (InputStream in =
        Objects.requireNonNull(NewSecretsTest.class.getResourceAsStream("sealed-secrets-1.txt"))) {
      lines = new String(in.readAllBytes(), UTF_8).lines().toList();
    }
    SealedSecrets sealed = SealedSecrets.parseFrom(Base64.getDecoder().decode(lines.get(2)));
    files.writePrivate(
        "secrets.json",
        "{\"format\": 1, \"cluster_id\": \"c\", \"generation\": 3, \"keys\": 1, \"authority\": 1, \"signer\": \"ab\"}");

    assertThat(
            SecretsSeal.open(sealed, "c", 1, new MachineKey(lines.get(0), lines.get(1)))
                .secrets()
                .getNextMap())
        .containsExactly(Map.entry("master.key", "golden"));
    assertThat(InstalledSecrets.read(files, "c").stage()).isEqualTo(SecretsStages.first(3));
  }

  @Test
  void theRootsSecretsAreAcceptedAndRecorded() throws Exception {
    verify(root.signer());

    assertThat(InstalledSecrets.read(files, "c").stage()).isEqualTo(SecretsStages.first(1));
  }

  @Test
  @SlowTest
  @Tag(Suite.START)
  void theIssuingAuthoritysSecretsAreRejected() {
    assertThatThrownBy(() -> verify(files.authority().signer()))
        .hasMessageContaining("does not trust their signer");
  }

  @Test
  void aNewRootIsAcceptedIfTheMachinesOwnServerSeesIt() throws Exception {
    RootAuthority other = RootAuthority.create();
    Files.write(
        Files.createDirectories(files.runtimeDirectory(ServerKind.NODE))
            .resolve(SecretsWatch.REPORT),
        LoadedSecrets.newBuilder()
            .setGeneration(1)
            .setSignerPin(MachineTokens.pin(other.certificate()))
            .build()
            .toByteArray());

    verify(other.signer());

    assertThat(InstalledSecrets.read(files, "c").generation()).isEqualTo(1);
  }

  private NewSecrets generate(SharedConfiguration current) throws IOException {
    return NewSecrets.generate(current, NewAuthority.below(root), files);
  }

  private SealedSecrets seal(Signer.Signed signer) throws IOException {
    ByteString recipient = key.publicBytes();
    return SecretsSeal.seal(generate(shared).secrets(), "c", 1, recipient, signer);
  }

  private void verify(Signer.Signed signer) throws Exception {
    SecretsStatus.Builder status = SecretsStatus.newBuilder().setSealed(seal(signer));
    status.getRecordBuilder().setStage(SecretsStages.first(1));
    MachineState state =
        new MachineState(
            1, MachineState.Origin.JOIN, MachineState.Stage.DONE, MACHINE, key, "", "c", List.of());
    var _ =
        new SecretsInstall(files, state)
            .verified(status.build(), InstalledSecrets.read(files, "c"));
  }
}
