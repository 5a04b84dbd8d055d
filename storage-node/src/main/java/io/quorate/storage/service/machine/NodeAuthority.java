package io.quorate.storage.service.machine;

import com.google.protobuf.ByteString;
import io.quorate.internal.v1.ClusterRecord;
import io.quorate.internal.v1.Finding;
import io.quorate.internal.v1.SharedConfiguration;
import io.quorate.proto.bytes.Sha256;
import io.quorate.proto.certs.MachineAuthority;
import io.quorate.proto.config.ConfigException;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.machine.SharedFile;
import io.quorate.storage.platform.config.AuthorityConfig;
import io.quorate.storage.platform.config.NodeConfig;
import io.quorate.storage.platform.config.SharedSettings;
import io.quorate.storage.platform.finding.Findings;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The certificate authority and the shared configuration, as this node's files have them now.
 * Thread-safe; it reads files.
 */
public final class NodeAuthority {
  private final Supplier<NodeConfig> config;
  private final Map<String, String> environment;

  // Guarded by this. Each status request needs the authority, and parsing it takes a signature.
  private List<String> parsedFrom = List.of();
  private @Nullable MachineAuthority parsed;

  public NodeAuthority(Supplier<NodeConfig> config, Map<String, String> environment) {
    this.config = config;
    this.environment = environment;
  }

  AuthorityConfig config() {
    return config
        .get()
        .authority()
        .orElseThrow(() -> ErrorCode.NOT_FOUND.error("this node has no authority.key_file"));
  }

  /** Throws a {@link ConfigException} if the files can't be used. */
  synchronized MachineAuthority current() {
    List<String> texts =
        List.of(config().text(SharedFile.AUTHORITIES), config().text(SharedFile.AUTHORITY_KEY));
    if (parsed == null || !texts.equals(parsedFrom)) {
      parsed = MachineAuthority.parse(texts.get(0), texts.get(1));
      parsedFrom = texts;
    }
    return parsed;
  }

  /**
   * What a machine gets. One with only a gateway gets neither the authority's key nor access to
   * backups.
   */
  SharedConfiguration shared(boolean hasNode) {
    AuthorityConfig own = config();
    SharedConfiguration.Builder shared = SharedConfiguration.newBuilder();
    own.settings()
        .forEach(
            (key, value) -> {
              if (hasNode || SharedFile.isSettingOfGateways(key)) {
                shared.putSettings(key, value);
              }
            });
    own.files().keySet().stream()
        .filter(file -> hasNode || file.isForGateways())
        .forEach(file -> shared.putFiles(file.fileName(), own.text(file)));
    // Temporary credentials would soon hide the new node's own.
    if (hasNode
        && config.get().backup().bucket().isPresent()
        && !environment.containsKey("AWS_SESSION_TOKEN")) {
      SharedFile.ENVIRONMENT.stream()
          .filter(environment::containsKey)
          .forEach(name -> shared.putEnvironment(name, environment.get(name)));
    }
    return shared.build();
  }

  /**
   * A digest of what a rebuild can't do without. It omits what may differ between nodes, such as
   * the store's credentials.
   */
  String recoveryFingerprint() {
    Map<String, String> agreed = SharedSettings.of(config.get());
    String facts =
        String.join(
            "\n",
            agreed.get(SharedSettings.STORE),
            agreed.get(SharedSettings.BACKUP_KEY),
            agreed.get(SharedSettings.MASTER_KEY),
            String.join(",", new TreeSet<>(config().gatewayHosts())));
    return HexFormat.of()
        .formatHex(Sha256.of(current().pin().concat(ByteString.copyFromUtf8(facts)).toByteArray()));
  }

  /**
   * The finding about the authority's files, or about the recovery file.
   *
   * @param led the cluster's record if this node leads {@code meta}, so that only one node reports
   *     the recovery file
   */
  public Optional<Finding> finding(Optional<ClusterRecord> led) {
    if (config.get().authority().isEmpty()) {
      return Optional.empty();
    }
    try {
      String fingerprint = recoveryFingerprint();
      return led.map(ClusterRecord::getRecoveryFingerprint)
          .filter(saved -> !saved.equals(fingerprint))
          .map(
              saved ->
                  Findings.warning(
                      "recovery_file_outdated",
                      saved.isEmpty()
                          ? "No recovery file of this cluster was saved."
                          : "The recovery file is out of date: a key, the authority, the gateways' names or the backup store has changed.",
                      "On a machine with a node, run quorate machine recovery-file FILE, and keep that file elsewhere."));
    } catch (ConfigException e) {
      return Optional.of(
          Findings.warning(
              "authority_unusable",
              "This node can't issue certificates: " + e.getMessage() + ".",
              "Copy ca.pem and ca.key from another node, and let the group quorate read them."));
    }
  }
}
