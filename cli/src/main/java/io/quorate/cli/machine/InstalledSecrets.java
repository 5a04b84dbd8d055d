package io.quorate.cli.machine;

import com.google.protobuf.ByteString;
import io.quorate.internal.v1.SecretsStage;
import java.io.IOException;
import java.util.HexFormat;
import java.util.Objects;

/**
 * The file {@code secrets.json}: the latest stage that this machine has begun to install. It keeps
 * a replayed reply, or a catalog that went back, from bringing back earlier secrets.
 *
 * @param signer the pin of the certificate that has signed that generation, in hexadecimal
 */
record InstalledSecrets(
    int format, String clusterId, long generation, int keys, int authority, String signer) {
  private static final String FILE = "secrets.json";
  private static final int FORMAT = 1;

  InstalledSecrets {
    Objects.requireNonNull(clusterId);
    Objects.requireNonNull(signer);
  }

  static InstalledSecrets of(String clusterId, SecretsStage stage, ByteString signerPin) {
    return new InstalledSecrets(
        FORMAT,
        clusterId,
        stage.getGeneration(),
        stage.getKeysValue(),
        stage.getAuthorityValue(),
        HexFormat.of().formatHex(signerPin.toByteArray()));
  }

  /** Without a file of this cluster, the machine has generation 0. */
  static InstalledSecrets read(MachineFiles files, String clusterId) throws IOException {
    InstalledSecrets none = of(clusterId, SecretsStage.getDefaultInstance(), ByteString.EMPTY);
    InstalledSecrets saved =
        files.exists(FILE)
            ? VersionedJson.read(
                files.path(FILE), FORMAT, InstalledSecrets.class, "a machine's stage of secrets")
            : none;
    return saved.clusterId.equals(clusterId) ? saved : none;
  }

  SecretsStage stage() {
    return SecretsStage.newBuilder()
        .setGeneration(generation)
        .setKeysValue(keys)
        .setAuthorityValue(authority)
        .build();
  }

  boolean continues(InstalledSecrets earlier) {
    return generation == earlier.generation && signer.equals(earlier.signer);
  }

  void save(MachineFiles files) throws IOException {
    files.writePrivate(FILE, VersionedJson.format(this));
  }
}
