package io.quorate.cli.machine;

import io.quorate.cli.CliException;
import io.quorate.internal.v1.SecretsStatus;
import io.quorate.model.certs.MachineAuthority;
import io.quorate.model.certs.Pem;
import io.quorate.model.certs.RootAuthority;
import io.quorate.model.certs.Signer;
import io.quorate.model.machine.MachineTokens;
import io.quorate.model.machine.SecretsStages;
import io.quorate.model.machine.SharedFile;
import io.quorate.proto.file.TextFile;
import io.quorate.proto.tls.QuorateRoot;
import java.io.IOException;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;

/**
 * The issuing authority that replaces the current one.
 *
 * @param bundle the final {@code ca.pem}
 * @param root empty for an operator's own authority
 */
record NewAuthority(String bundle, MachineAuthority issuer, Optional<RootAuthority> root) {

  static NewAuthority below(RootAuthority root) throws IOException {
    MachineAuthority issuer = root.newIssuer();
    return new NewAuthority(root.bundle(issuer), issuer, Optional.of(root));
  }

  /** Reads an operator's own authority. */
  static NewAuthority in(Path directory, MachineFiles files) throws IOException {
    String bundle = TextFile.read(directory.resolve(SharedFile.AUTHORITIES.fileName()));
    MachineAuthority issuer =
        MachineAuthority.parse(
            bundle, TextFile.read(directory.resolve(SharedFile.AUTHORITY_KEY.fileName())));
    X509Certificate current = files.authority().signer().certificate();
    if (StageFiles.certificates(List.of(bundle)).stream()
        .anyMatch(each -> each.getPublicKey().equals(current.getPublicKey()))) {
      throw CliException.conflict(
          "ca.pem in "
              + directory
              + " has the key that is to be replaced; give only a new authority, with a new key");
    }
    return new NewAuthority(bundle, issuer, Optional.empty());
  }

  /** Uses the root in the recovery file, or creates one for a cluster of release 0.7.0. */
  static NewAuthority usual(Path recoveryFile, MachineFiles files, SecretsStatus last)
      throws IOException {
    Optional<RootAuthority> root = RecoveryFile.rootIn(recoveryFile);
    if (root.isPresent() && files.trusts(root.get())) {
      if (last.getRunning()
          && !SecretsStages.isSettled(last.getRecord().getStage())
          && !last.getRecord().getSignerPin().equals(MachineTokens.pin(root.get().certificate()))) {
        throw CliException.conflict(
            "%s has the root that job %s is replacing; name the file that its command has saved with --recovery-file, or add --new-root or --authority. To keep the old root, cancel the job first"
                .formatted(recoveryFile, last.getRecord().getJobId()));
      }
      return below(root.get());
    }
    X509Certificate current = files.authority().signer().certificate();
    if (StageFiles.certificates(List.of(files.read(SharedFile.AUTHORITIES.fileName()))).stream()
        .anyMatch(QuorateRoot::is)) {
      throw CliException.conflict(
          recoveryFile
              + " is missing, or lacks the key of this cluster's root; name the right file with --recovery-file. If it is lost, add --new-root, and give the clients a new ca.pem");
    } else if (!current.getIssuerX500Principal().getName().contains("CN=Quorate authority ")) {
      throw CliException.conflict(
          "this cluster has an authority of your own; give a new one with --authority, or let Quorate create one with --new-root");
    }
    return below(RootAuthority.create());
  }

  /** Signs the new secrets. */
  Signer.Signed signer() {
    return root.map(RootAuthority::signer).orElse(issuer.signer());
  }

  String key() throws IOException {
    return Pem.of(issuer.signer().key());
  }

  /** Whether clients that trust the root of an authority trust this one too. */
  boolean sharesRootWith(MachineAuthority current) {
    return root.isPresent()
        && current.chain().quorateRoot().equals(root.map(RootAuthority::certificate));
  }
}
