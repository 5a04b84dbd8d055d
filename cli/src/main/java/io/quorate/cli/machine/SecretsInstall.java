package io.quorate.cli.machine;

import com.google.protobuf.ByteString;
import io.quorate.cli.CliException;
import io.quorate.cli.ExitCode;
import io.quorate.cli.certs.PemFiles;
import io.quorate.internal.v1.MachineReply;
import io.quorate.internal.v1.MachineRequest;
import io.quorate.internal.v1.SecretsStage;
import io.quorate.internal.v1.SecretsStatus;
import io.quorate.model.machine.MachineTokens;
import io.quorate.model.machine.SecretsStages;
import io.quorate.model.machine.SharedFile;
import io.quorate.model.secret.MasterKeys;
import io.quorate.model.secret.SealedException;
import io.quorate.proto.tls.QuorateRoot;
import java.io.IOException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Map;

/**
 * Brings this machine's files to the cluster's stage of the secrets, and confirms that. A machine
 * stays pending until then, so the next run completes an interrupted one. The files work together
 * after each single write.
 */
record SecretsInstall(MachineFiles files, MachineState state) {
  /** The stages of two jobs, one of which may supersede the other. */
  private static final int MAX_STAGES = 10;

  /** Installs stages until this machine is no longer pending, and returns the last reply. */
  MachineReply catchUp(MachineReply status) throws IOException, InterruptedException {
    MachineReply reply = status;
    for (int i = 0; i < MAX_STAGES && isPending(reply, state); i++) {
      SecretsStage stage = reply.getSecrets().getRecord().getStage();
      MachineState known = state.knowing(reply);
      InstalledSecrets installed = InstalledSecrets.read(files, state.clusterId());
      if (!SecretsStages.isBefore(stage, installed.stage())) {
        install(verified(reply.getSecrets(), installed), known);
      }
      reply =
          MachineClient.of(files, known)
              .call(MachineClient.request(MachineRequest.Action.CONFIRM_SECRETS).setStage(stage));
    }
    return reply;
  }

  static boolean isPending(MachineReply reply, MachineState state) {
    return reply.getSecrets().getRecord().getPendingList().contains(state.machine().name());
  }

  /** Opens the secrets, and records their stage before any file changes. */
  StageFiles verified(SecretsStatus status, InstalledSecrets installed)
      throws IOException, InterruptedException {
    SecretsStage stage = status.getRecord().getStage();
    SecretsSeal.Opened opened =
        SecretsSeal.open(status.getSealed(), state.clusterId(), stage.getGeneration(), state.key());
    ByteString pin = MachineTokens.pin(opened.signer());
    InstalledSecrets next = InstalledSecrets.of(state.clusterId(), stage, pin);
    if (!next.continues(installed)
        && !isTrusted(opened.signer())
        && !new ServerReports(files, state.machine()).vouchFor(stage.getGeneration(), pin)) {
      throw new CliException(
          ExitCode.NOT_ALLOWED,
          "the new secrets were not installed, because this machine does not trust their signer, %s; copy ca.pem from another machine to %s, and repeat this command"
              .formatted(opened.signer().getSubjectX500Principal(), files.authorities()));
    }
    StageFiles wanted = new StageFiles(opened.secrets(), stage);
    requireUsable(wanted.keys(ownBackupKeys()));
    next.save(files);
    return wanted;
  }

  /** An expelled machine has the issuing authority's key, so that authority signs no secrets. */
  private boolean isTrusted(X509Certificate signer) throws IOException {
    List<X509Certificate> trusted = PemFiles.certificates(files.authorities());
    if (!trusted.contains(signer)) {
      return false;
    } else if (trusted.stream().anyMatch(QuorateRoot::is)) {
      return QuorateRoot.is(signer);
    }
    for (ServerKind server : state.machine().servers().keySet()) {
      if (chain(server).stream()
          .anyMatch(own -> own.getPublicKey().equals(signer.getPublicKey()))) {
        return false;
      }
    }
    return true;
  }

  private void requireUsable(Map<SharedFile, String> keys) throws IOException {
    requireUsualFiles(keys.keySet());
    for (SharedFile file : List.of(SharedFile.MASTER_KEY, SharedFile.BACKUP_KEY)) {
      requireKeyFile(file, keys);
    }
  }

  static void requireKeyFile(SharedFile file, Map<SharedFile, String> keys) {
    try {
      if (keys.containsKey(file)) {
        var _ = MasterKeys.parse(keys.get(file));
      }
    } catch (SealedException e) {
      throw new CliException(
          ExitCode.CONFLICT,
          "%s can't take another key: %s; remove the keys that no backup needs, on all machines"
              .formatted(file.fileName(), e.getMessage()),
          e);
    }
  }

  /** A machine that was installed by hand may keep its secrets elsewhere. */
  void requireUsualFiles(Collection<SharedFile> replaced) throws IOException {
    for (ServerKind server : state.machine().servers().keySet()) {
      Map<String, String> settings = Adoption.settings(files, server);
      for (SharedFile file : replaced) {
        String named = settings.getOrDefault(file.setting(), file.fileName());
        if (!files.path(named).normalize().equals(files.path(file.fileName()))) {
          throw CliException.conflict(
              "%s in %s must be %s, which the cluster replaces; move the file there, and restart the %s"
                  .formatted(
                      file.setting(), server.configuration(), files.path(file.fileName()), server));
        }
      }
    }
  }

  private void install(StageFiles wanted, MachineState known)
      throws IOException, InterruptedException {
    String authorities = SharedFile.AUTHORITIES.fileName();
    // A machine that has missed stages still needs its old authority until it has certificates.
    if (!PemFiles.certificates(files.authorities())
        .containsAll(StageFiles.certificates(List.of(wanted.authorities())))) {
      write(authorities, StageFiles.bundle(List.of(files.read(authorities), wanted.authorities())));
    }
    Map<SharedFile, String> keys = wanted.keys(ownBackupKeys());
    for (Map.Entry<SharedFile, String> file : keys.entrySet()) {
      write(file.getKey().fileName(), file.getValue());
    }
    ServerCertificates certificates = new ServerCertificates(files, state.machine());
    certificates.completeReplacements();
    if (!hasCertificatesOf(wanted.issuer(), certificates)) {
      var _ =
          certificates.fetch(
              MachineClient.of(files, known),
              MachineClient.request(MachineRequest.Action.RENEW).setIssuerPin(wanted.issuer()),
              null);
      if (!hasCertificatesOf(wanted.issuer(), certificates)) {
        throw CliException.error(
            "the new certificates are from another authority; run: quorate machine renew");
      }
    }
    write(authorities, wanted.authorities());
    new ServerReports(files, state.machine()).awaitLoaded(keys.containsKey(SharedFile.BACKUP_KEY));
  }

  /** A server with an expired certificate would not load its files. */
  private boolean hasCertificatesOf(ByteString issuer, ServerCertificates certificates)
      throws IOException {
    for (ServerKind server : state.machine().servers().keySet()) {
      if (certificates.find(server).isEmpty()
          || chain(server).stream().map(MachineTokens::pin).noneMatch(issuer::equals)) {
        return false;
      }
    }
    return certificates.expiry().isAfter(Instant.now());
  }

  private List<X509Certificate> chain(ServerKind server) throws IOException {
    return PemFiles.certificates(files.path(server.certificate()));
  }

  private String ownBackupKeys() throws IOException {
    String name = SharedFile.BACKUP_KEY.fileName();
    return files.exists(name) ? files.read(name) : "";
  }

  private void write(String name, String text) throws IOException {
    if (!files.exists(name) || !files.read(name).equals(text)) {
      files.write(name, text);
    }
  }
}
