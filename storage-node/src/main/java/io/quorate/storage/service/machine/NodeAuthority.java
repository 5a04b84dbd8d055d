package io.quorate.storage.service.machine;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import io.quorate.internal.v1.ClusterRecord;
import io.quorate.internal.v1.Finding;
import io.quorate.internal.v1.SharedConfiguration;
import io.quorate.model.certs.AuthorityChain;
import io.quorate.model.certs.CertificateKind;
import io.quorate.model.certs.MachineAuthority;
import io.quorate.model.certs.Pem;
import io.quorate.model.machine.MachineTokens;
import io.quorate.model.machine.SharedFile;
import io.quorate.proto.bytes.Sha256;
import io.quorate.proto.config.ConfigException;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.tls.QuorateRoot;
import io.quorate.storage.platform.config.AuthorityConfig;
import io.quorate.storage.platform.config.NodeConfig;
import io.quorate.storage.platform.config.SharedSettings;
import io.quorate.storage.platform.finding.Findings;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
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
  private static final Duration MAX_NOTICE = Duration.ofDays(365);

  private final Supplier<NodeConfig> config;
  private final Map<String, String> environment;

  // Guarded by this. Each status request needs the authority, and parsing it takes a signature.
  private List<String> parsedFrom = List.of();
  private @Nullable MachineAuthority parsed;

  public NodeAuthority(Supplier<NodeConfig> config, Map<String, String> environment) {
    this.config = config;
    this.environment = environment;
  }

  String nodeId() {
    return config.get().node().id();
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
        .forEach((key, value) -> {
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
    // With a single authority, the digest is that of release 0.7.0.
    ByteString signing = current().pin();
    ByteString pins =
        trusted().stream()
            .map(MachineTokens::pin)
            .filter(pin -> !pin.equals(signing))
            .distinct()
            .sorted(ByteString.unsignedLexicographicalComparator())
            .reduce(signing, ByteString::concat);
    return HexFormat.of()
        .formatHex(Sha256.of(pins.concat(ByteString.copyFromUtf8(facts)).toByteArray()));
  }

  private List<X509Certificate> trusted() {
    try {
      return Pem.certificates(config().text(SharedFile.AUTHORITIES).getBytes(UTF_8));
    } catch (CertificateException e) {
      throw new ConfigException("tls.ca is not a PEM file of certificates", e);
    }
  }

  /** Rejects a reload that adds names of gateways for which the authority can't sign. */
  public void checkReload(NodeConfig next) {
    List<String> known =
        config.get().authority().map(AuthorityConfig::gatewayHosts).orElse(List.of());
    next.authority()
        .filter(wanted -> !known.containsAll(wanted.gatewayHosts()))
        .ifPresent(wanted ->
            checkGatewayHosts(
                MachineAuthority.parse(
                    wanted.text(SharedFile.AUTHORITIES), wanted.text(SharedFile.AUTHORITY_KEY)),
                wanted));
  }

  private void checkGatewayHosts(MachineAuthority signer, AuthorityConfig wanted) {
    var _ = signer.check(CertificateKind.GATEWAY, config.get().node().id(), wanted.gatewayHosts());
  }

  /**
   * The finding about the authority's files, the recovery file, or the authority's expiry.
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
      checkGatewayHosts(current(), config());
      return led.map(ClusterRecord::getRecoveryFingerprint)
          .filter(saved -> !saved.equals(fingerprint))
          .map(saved ->
              Findings.warning(
                  "recovery_file_outdated",
                  saved.isEmpty()
                      ? "No recovery file of this cluster was saved."
                      : "The recovery file is out of date: a key, the authority, the gateways' names or the backup store has changed.",
                  "On a machine with a node, run quorate machine recovery-file FILE"
                      + (current().chain().quorateRoot().isPresent()
                          ? " --root-from EARLIER-FILE"
                          : "")
                      + ", and keep that file elsewhere."))
          .or(() ->
              led.isPresent() ? endsSoon(current().chain(), Instant.now()) : Optional.empty());
    } catch (ConfigException e) {
      return Optional.of(
          Findings.warning(
              "authority_unusable",
              "This node can't issue certificates: " + e.getMessage() + ".",
              "If only this node reports it, copy ca.pem and ca.key from another node, and let the group quorate read them."));
    }
  }

  /** Warns in the last third of an authority's lifetime, and at most a year ahead. */
  static Optional<Finding> endsSoon(AuthorityChain chain, Instant now) {
    X509Certificate first = chain.firstToExpire();
    Instant end = first.getNotAfter().toInstant();
    Duration third = Duration.between(first.getNotBefore().toInstant(), end).dividedBy(3);
    if (now.isBefore(end.minus(Collections.min(List.of(third, MAX_NOTICE))))) {
      return Optional.empty();
    }
    return Optional.of(
        Findings.warning(
            "authority_ends_soon",
            "The authority %s expires at %s, and all certificates with it."
                .formatted(first.getSubjectX500Principal().getName(), end),
            QuorateRoot.is(first)
                ? "Run quorate cluster rotate-secrets --new-root, and give the clients the new ca.pem."
                : "Run quorate cluster rotate-secrets --keep-root. For an intermediate of your own, see \"Automatic renewals\" in docs/operating/ACCESS.md."));
  }
}
