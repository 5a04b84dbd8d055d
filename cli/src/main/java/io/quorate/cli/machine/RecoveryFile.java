package io.quorate.cli.machine;

import io.quorate.cli.CliException;
import io.quorate.cli.PrivateFiles;
import io.quorate.internal.v1.MachineReply;
import io.quorate.internal.v1.MachineRequest;
import io.quorate.internal.v1.SharedConfiguration;
import io.quorate.proto.certs.MachineAuthority;
import io.quorate.proto.machine.SharedFile;
import io.quorate.proto.time.Timestamps;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/**
 * All that a rebuild needs besides the backup store: the cluster's secrets, its authority and its
 * shared settings, in JSON.
 *
 * @param groups the number of data groups
 * @param gateways where the cluster ran, so that a rebuild can check that it has stopped
 */
record RecoveryFile(
    int format,
    String clusterId,
    String savedAt,
    int groups,
    List<String> gateways,
    Map<String, String> settings,
    Map<String, String> files,
    Map<String, String> environment) {
  static final String DEFAULT_NAME = "quorate-recovery.json";
  private static final int FORMAT = 1;

  RecoveryFile {
    Objects.requireNonNull(clusterId);
    gateways = List.copyOf(gateways);
    settings = new TreeMap<>(Map.copyOf(settings));
    files = new TreeMap<>(Map.copyOf(files));
    environment = new TreeMap<>(Map.copyOf(environment));
  }

  static RecoveryFile read(Path file) throws IOException {
    return VersionedJson.read(file, FORMAT, RecoveryFile.class, "a recovery file");
  }

  /** Fetches the content, writes it, and only then lets the cluster record that. */
  static void save(Path file, boolean replaces, MachineClient client, MachineFiles machine)
      throws IOException, InterruptedException {
    MachineReply reply =
        client.call(MachineClient.request(MachineRequest.Action.EXPORT), machine.authority());
    SharedConfiguration shared = reply.getShared();
    if (!replaces) {
      requireWritable(file, shared);
    }
    PrivateFiles.write(
        file,
        VersionedJson.format(
            new RecoveryFile(
                FORMAT,
                reply.getClusterId(),
                Timestamps.of(reply.getTimeMs()),
                reply.getDataGroups(),
                reply.getGatewaysList(),
                shared.getSettingsMap(),
                shared.getFilesMap(),
                shared.getEnvironmentMap())));
    MachineFiles.sync(file.toAbsolutePath().resolveSibling(""));
    var unused =
        client.call(
            MachineClient.request(MachineRequest.Action.CONFIRM_EXPORT)
                .setRecoveryFingerprint(reply.getRecoveryFingerprint()));
  }

  /** An existing file may have the only copy of other keys. */
  static void requireWritable(Path file, SharedConfiguration next) throws IOException {
    if (!Files.isWritable(file.toAbsolutePath().resolveSibling(""))) {
      throw CliException.error(
          "can't write the recovery file " + file + "; choose an existing directory");
    }
    if (Files.exists(file) && !SharedFile.hasKeysOf(next, read(file).shared())) {
      throw CliException.conflict(
          file
              + " exists, and has other keys; move it away, or choose another name for the recovery file");
    }
  }

  static String advice(Path file) {
    return "Move %s to a safe place outside the cluster. It gives full control, and backups can't be read without it."
        .formatted(file.toAbsolutePath());
  }

  SharedConfiguration shared() {
    return SharedConfiguration.newBuilder()
        .putAllSettings(settings)
        .putSettings("bootstrap.groups", Integer.toString(Math.min(groups, 256)))
        .putAllFiles(files)
        .putAllEnvironment(environment)
        .build();
  }

  MachineAuthority authority() {
    return MachineAuthority.parse(
        files.getOrDefault(SharedFile.AUTHORITIES.fileName(), ""),
        files.getOrDefault(SharedFile.AUTHORITY_KEY.fileName(), ""));
  }

  @Override
  public String toString() {
    return "RecoveryFile[" + clusterId + "]";
  }
}
