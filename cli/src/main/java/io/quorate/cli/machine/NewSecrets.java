package io.quorate.cli.machine;

import io.quorate.cli.CliException;
import io.quorate.internal.v1.MachineRecord;
import io.quorate.internal.v1.MachineSecrets;
import io.quorate.internal.v1.RotationPlan;
import io.quorate.internal.v1.SecretsStage;
import io.quorate.internal.v1.SecretsStage.Phase;
import io.quorate.internal.v1.SharedConfiguration;
import io.quorate.model.certs.CertificateKind;
import io.quorate.model.machine.MachineTokens;
import io.quorate.model.machine.SharedFile;
import io.quorate.model.secret.MasterKeys;
import io.quorate.proto.config.HostPort;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * One generation of the cluster's secrets, beside the current ones.
 *
 * @param shared the cluster's current configuration
 * @param secrets what a machine with a node gets
 */
record NewSecrets(SharedConfiguration shared, NewAuthority authority, MachineSecrets secrets) {

  /** Fails if the cluster has secrets that its machines can't replace. */
  static NewSecrets generate(SharedConfiguration shared, NewAuthority authority, MachineFiles files)
      throws IOException {
    for (String setting :
        List.of("cluster.master_key_command", "cluster.master_key", "backup.key_command")) {
      if (shared.containsSettings(setting)) {
        throw CliException.conflict(
            "the nodes have %s, so the cluster can't replace that key; use key files, or follow \"After a leak\" in docs/operating/ACCESS.md"
                .formatted(setting));
      }
    }
    if (!shared.containsFiles(SharedFile.MASTER_KEY.fileName())) {
      throw CliException.conflict(
          "the cluster has no master key; set cluster.master_key_file in all servers first");
    }
    requireOwnKeysIn(shared, files);
    MachineSecrets.Builder secrets =
        MachineSecrets.newBuilder()
            .setCurrentIssuer(files.authority().pin())
            .setNextIssuer(authority.issuer().pin());
    for (String name : SharedFile.namesOfKeys().filter(shared::containsFiles).toList()) {
      secrets.putCurrent(name, files.read(name)).putNext(name, MasterKeys.newKey() + "\n");
    }
    secrets
        .putNext(SharedFile.AUTHORITIES.fileName(), authority.bundle())
        .putNext(SharedFile.AUTHORITY_KEY.fileName(), authority.key());
    String master = SharedFile.MASTER_KEY.fileName();
    if (backupKeyFile(shared) == SharedFile.MASTER_KEY && Preflight.hasStore(shared)) {
      secrets.putNext(
          master,
          StageFiles.keyFile(
              List.of(secrets.getNextOrThrow(master), secrets.getCurrentOrThrow(master))));
    }
    NewSecrets generated = new NewSecrets(shared, authority, secrets.build());
    Stream.of(SharedFile.MASTER_KEY, SharedFile.BACKUP_KEY)
        .forEach(file -> SecretsInstall.requireKeyFile(file, generated.in(Phase.USE).keys("")));
    return generated;
  }

  /** The machine that is being expelled may have sent the reply, and left out a key to keep it. */
  private static void requireOwnKeysIn(SharedConfiguration shared, MachineFiles files)
      throws IOException {
    Map<String, String> own = Adoption.settings(files, ServerKind.NODE);
    for (SharedFile file : SharedFile.values()) {
      if (file != SharedFile.STORE_AUTHORITIES
          && own.containsKey(file.setting())
          && !shared.containsFiles(file.fileName())) {
        throw CliException.conflict(
            "this node has %s, but the one that has replied does not; give all nodes the same keys, or stop the machine that you expel"
                .formatted(file.setting()));
      }
    }
  }

  private static SharedFile backupKeyFile(SharedConfiguration shared) {
    return shared.containsFiles(SharedFile.BACKUP_KEY.fileName())
        ? SharedFile.BACKUP_KEY
        : SharedFile.MASTER_KEY;
  }

  private StageFiles in(Phase phase) {
    return new StageFiles(
        secrets, SecretsStage.newBuilder().setKeys(phase).setAuthority(phase).build());
  }

  /** The files at the end, for the recovery file. */
  Map<String, String> finalFiles() throws IOException {
    Map<String, String> files = new TreeMap<>(shared.getFilesMap());
    StageFiles last = in(Phase.DROP);
    last.keys(shared.getFilesOrDefault(SharedFile.BACKUP_KEY.fileName(), ""))
        .forEach((file, text) -> files.put(file.fileName(), text));
    files.put(SharedFile.AUTHORITIES.fileName(), last.authorities());
    return files;
  }

  /** Adds the secrets to a plan that has its cluster and its generation. */
  void addTo(RotationPlan.Builder plan, List<MachineRecord> recipients) throws IOException {
    plan.setSignerPin(MachineTokens.pin(authority.signer().certificate()))
        .setMasterKeyId(
            MasterKeys.parse(secrets.getNextOrThrow(SharedFile.MASTER_KEY.fileName()))
                .keyIds()
                .get(0))
        .addAllRetiredBackupKeyIds(
            MasterKeys.parse(secrets.getCurrentOrThrow(backupKeyFile(shared).fileName())).keyIds());
    for (MachineRecord machine : recipients) {
      requireCertifiable(machine);
      boolean hasNode = !machine.getNodeAddress().isEmpty();
      plan.addRecipientsBuilder()
          .setName(machine.getName())
          .setPublicKey(machine.getPublicKey())
          .setHasNode(hasNode)
          .setSecrets(
              SecretsSeal.seal(
                  hasNode ? secrets : ofGateway(),
                  plan.getClusterId(),
                  plan.getGeneration(),
                  machine.getPublicKey(),
                  authority.signer()));
    }
  }

  private MachineSecrets ofGateway() {
    MachineSecrets.Builder less = secrets.toBuilder();
    Stream.of(SharedFile.values())
        .filter(file -> !file.isForGateways())
        .forEach(file -> less.removeCurrent(file.fileName()).removeNext(file.fileName()));
    return less.build();
  }

  private void requireCertifiable(MachineRecord machine) {
    for (CertificateKind kind : List.of(CertificateKind.NODE, CertificateKind.GATEWAY)) {
      boolean isNode = kind == CertificateKind.NODE;
      String address = isNode ? machine.getNodeAddress() : machine.getGatewayAddress();
      if (!address.isEmpty()) {
        List<String> hosts = new ArrayList<>(List.of(HostPort.parse(address).host()));
        hosts.addAll(machine.getHostsList());
        hosts.addAll(isNode ? List.of() : FirstMachine.gatewayHosts(shared));
        var _ = authority.issuer().check(kind, machine.getName(), hosts);
      }
    }
  }

  @Override
  public String toString() {
    return "NewSecrets[" + authority.issuer() + "]";
  }
}
