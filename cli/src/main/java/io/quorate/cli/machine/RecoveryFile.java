package io.quorate.cli.machine;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.quorate.cli.CliException;
import io.quorate.cli.PrivateFiles;
import io.quorate.internal.v1.MachineReply;
import io.quorate.internal.v1.MachineRequest;
import io.quorate.internal.v1.SharedConfiguration;
import io.quorate.model.certs.MachineAuthority;
import io.quorate.model.certs.Pem;
import io.quorate.model.certs.RootAuthority;
import io.quorate.model.machine.SharedFile;
import io.quorate.proto.time.Timestamps;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * All that a rebuild needs besides the backup store: the cluster's secrets, its authority and its
 * shared settings, in JSON.
 *
 * @param groups the number of data groups
 * @param gateways where the cluster ran, so that a rebuild can check that it has stopped
 * @param rootCertificate null, as is the key, in a file without the root's key
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
record RecoveryFile(
    int format,
    String clusterId,
    String savedAt,
    int groups,
    List<String> gateways,
    Map<String, String> settings,
    Map<String, String> files,
    Map<String, String> environment,
    @Nullable String rootCertificate,
    @Nullable String rootKey) {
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

  /** The content for a cluster's reply to an export, without the root's key. */
  static RecoveryFile of(MachineReply export) {
    SharedConfiguration shared = export.getShared();
    return new RecoveryFile(
        FORMAT,
        export.getClusterId(),
        Timestamps.of(export.getTimeMs()),
        export.getDataGroups(),
        export.getGatewaysList(),
        shared.getSettingsMap(),
        shared.getFilesMap(),
        shared.getEnvironmentMap(),
        null,
        null);
  }

  /** As the other {@code save}, with the root's key that the file already has. */
  static RecoveryFile save(Path file, boolean replaces, MachineClient client, MachineFiles machine)
      throws IOException, InterruptedException {
    return save(file, replaces, Optional.empty(), client, machine);
  }

  /** Fetches the content, writes it, and only then lets the cluster record that. */
  static RecoveryFile save(
      Path file,
      boolean replaces,
      Optional<RootAuthority> root,
      MachineClient client,
      MachineFiles machine)
      throws IOException, InterruptedException {
    MachineReply reply =
        client.call(MachineClient.request(MachineRequest.Action.EXPORT), machine.authority());
    if (!replaces) {
      requireWritable(file, reply.getShared());
    }
    Optional<X509Certificate> other = rootIn(file).map(RootAuthority::certificate);
    if (root.isPresent() && other.isPresent() && !other.get().equals(root.get().certificate())) {
      throw CliException.conflict(
          file
              + " has the key of another root; move it away, or choose another name for the recovery file");
    }
    RecoveryFile written =
        (root.isPresent() ? of(reply).withRoot(root.get()) : of(reply)).write(file);
    var _ =
        client.call(
            MachineClient.request(MachineRequest.Action.CONFIRM_EXPORT)
                .setRecoveryFingerprint(reply.getRecoveryFingerprint()));
    return written;
  }

  /**
   * Writes the file atomically and durably. If this content has no root's key, the file keeps its
   * own, which may be the only copy.
   *
   * @return what the file now has
   */
  RecoveryFile write(Path file) throws IOException {
    Optional<RootAuthority> kept = rootKey == null ? rootIn(file) : Optional.empty();
    RecoveryFile content = kept.isPresent() ? withRoot(kept.get()) : this;
    PrivateFiles.write(file, VersionedJson.format(content));
    MachineFiles.sync(file.toAbsolutePath().resolveSibling(""));
    return content;
  }

  /** The root of a file that may be missing, or be no recovery file. A damaged root is an error. */
  static Optional<RootAuthority> rootIn(Path file) throws IOException {
    return Files.exists(file)
            && new String(Files.readAllBytes(file), ISO_8859_1).contains("\"root_key\"")
        ? read(file).root()
        : Optional.empty();
  }

  /** The root whose key the file has. The cluster may not trust it yet, or any longer. */
  Optional<RootAuthority> root() {
    return rootCertificate == null || rootKey == null
        ? Optional.empty()
        : Optional.of(RootAuthority.parse(rootCertificate, rootKey));
  }

  RecoveryFile withRoot(RootAuthority root) throws IOException {
    return with(files, Pem.of(List.of(root.certificate())), Pem.of(root.signer().key()));
  }

  /** Replaces the secrets and the authorities, by the names in {@link SharedFile}. */
  RecoveryFile withFiles(Map<String, String> next) {
    return with(next, rootCertificate, rootKey);
  }

  private RecoveryFile with(
      Map<String, String> next, @Nullable String certificate, @Nullable String key) {
    return new RecoveryFile(
        format,
        clusterId,
        savedAt,
        groups,
        gateways,
        settings,
        next,
        environment,
        certificate,
        key);
  }

  /**
   * Whether backups have a key of their own, or the master key. An adopted cluster may lack both.
   */
  boolean hasBackupKey() {
    return files.containsKey(SharedFile.BACKUP_KEY.fileName())
        || files.containsKey(SharedFile.MASTER_KEY.fileName())
        || settings.keySet().stream()
            .anyMatch(key -> key.startsWith("backup.key_") || key.startsWith("cluster.master_key"));
  }

  /** Whether {@code init} has saved it before the cluster existed. */
  boolean isProvisional() {
    return clusterId.isEmpty();
  }

  /** The warning for a file without the key of the cluster's root, if the cluster has a root. */
  Optional<String> missingRoot(MachineFiles machine) throws IOException {
    Optional<RootAuthority> root = root();
    return authority().chain().quorateRoot().isEmpty()
            || (root.isPresent() && machine.trusts(root.get()))
        ? Optional.empty()
        : Optional.of(
            "warning: this recovery file lacks the key of the cluster's root, so keep the earlier one too, or run: quorate machine recovery-file FILE --root-from EARLIER."
                + " Without that key, replacing the secrets needs --new-root, and a new ca.pem on all clients.");
  }

  /** An existing file may have the only copy of other keys. */
  static void requireWritable(Path file, SharedConfiguration next) throws IOException {
    if (!Files.isWritable(file.toAbsolutePath().resolveSibling(""))) {
      throw CliException.error(
          "can't write the recovery file " + file + "; choose an existing directory");
    }
    if (Files.exists(file)
        && !read(file).isProvisional()
        && !SharedFile.hasKeysOf(next, read(file).shared())) {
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
