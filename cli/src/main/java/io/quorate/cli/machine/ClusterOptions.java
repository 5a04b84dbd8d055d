package io.quorate.cli.machine;

import io.quorate.cli.Shell;
import io.quorate.cli.UsageChecks;
import io.quorate.internal.v1.SharedConfiguration;
import io.quorate.model.certs.MachineAuthority;
import io.quorate.model.certs.Pem;
import io.quorate.model.certs.RootAuthority;
import io.quorate.model.machine.MachineNames;
import io.quorate.model.machine.SharedFile;
import io.quorate.model.secret.MasterKeys;
import io.quorate.proto.file.TextFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of {@code init} that describe the whole cluster. They override a recovery file. */
final class ClusterOptions {
  private static final Pattern BUCKET = Pattern.compile("s3://([^/]+)/*(.*?)/*");

  @Option(
      names = "--cluster-name",
      paramLabel = "NAME",
      description = "The cluster's name (default: prod).")
  @Nullable String name;

  @Option(
      names = "--backup-store",
      paramLabel = "STORE",
      description =
          "s3://BUCKET/PREFIX, or a directory that all machines share. For S3, the command reads AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY, AWS_REGION, AWS_ENDPOINT_URL and AWS_CA_BUNDLE.")
  @Nullable String store;

  @Option(
      names = "--gateway-host",
      paramLabel = "HOST",
      description =
          "A name for the certificates of all gateways, such as a load balancer's; can be repeated.")
  List<String> gatewayHosts = new ArrayList<>();

  @Option(
      names = "--groups",
      paramLabel = "N",
      description = "The number of Raft groups (default: 4).")
  @Nullable Integer groups;

  @Option(
      names = "--authority",
      paramLabel = "DIR",
      description =
          "A directory with ca.pem and ca.key of your own certificate authority (default: a new one).")
  @Nullable Path authority;

  @Option(
      names = "--set",
      paramLabel = "KEY=VALUE",
      description =
          "A setting of all nodes, such as raft.history_ms=1h; can be repeated. An empty value selects the default.")
  Map<String, String> settings = new LinkedHashMap<>();

  boolean changesSettings() {
    return name != null
        || store != null
        || groups != null
        || !gatewayHosts.isEmpty()
        || !settings.isEmpty();
  }

  /** Generates the secrets of a new cluster. */
  static SharedConfiguration newSecrets(RootAuthority root) throws IOException {
    MachineAuthority issuer = root.newIssuer();
    SharedConfiguration.Builder shared =
        SharedConfiguration.newBuilder()
            .putSettings("cluster.name", "prod")
            .putFiles(SharedFile.AUTHORITIES.fileName(), root.bundle(issuer))
            .putFiles(SharedFile.AUTHORITY_KEY.fileName(), Pem.of(issuer.signer().key()));
    Stream.of(SharedFile.CLUSTER_SECRET, SharedFile.MASTER_KEY, SharedFile.BACKUP_KEY)
        .forEach(file -> shared.putFiles(file.fileName(), MasterKeys.newKey() + "\n"));
    return shared.build();
  }

  SharedConfiguration applyTo(SharedConfiguration base, Shell shell) throws IOException {
    SharedConfiguration.Builder shared = base.toBuilder();
    if (name != null) {
      UsageChecks.check(
          MachineNames.isName(name),
          "--cluster-name must be 1 to 32 lower-case letters, digits and dashes, a letter first");
      shared.putSettings("cluster.name", name);
    }
    if (groups != null) {
      UsageChecks.check("--groups", groups, 1, 256);
      shared.putSettings("bootstrap.groups", groups.toString());
    }
    if (!gatewayHosts.isEmpty()) {
      UsageChecks.check(
          gatewayHosts.stream().allMatch(MachineNames::isHost),
          "--gateway-host must be a DNS name or an IP address");
      shared.putSettings("authority.gateway_hosts", String.join(",", gatewayHosts));
    }
    if (authority != null) {
      for (SharedFile file : List.of(SharedFile.AUTHORITIES, SharedFile.AUTHORITY_KEY)) {
        shared.putFiles(file.fileName(), TextFile.read(authority.resolve(file.fileName())));
      }
    }
    if (store != null) {
      setStore(store, shared);
    }

    if (shared.containsSettings("backup.s3.bucket")) {
      setAccess(shared, shell);
    }
    settings.forEach((key, value) -> set(key, value, shared));
    return shared.build();
  }

  private static void set(String key, String value, SharedConfiguration.Builder shared) {
    UsageChecks.check(
        SharedFile.isSettingOfNodes(key)
            && Stream.of(SharedFile.values()).noneMatch(file -> file.setting().equals(key)),
        "--set can't set "
            + key
            + ", because it names a file or is not a setting of all nodes; edit the configuration afterwards");
    if (value.isEmpty()) {
      shared.removeSettings(key);
      return;
    }
    shared.putSettings(key, value);
    if (key.equals("backup.key_command")) {
      shared.removeFiles(SharedFile.BACKUP_KEY.fileName());
    }
  }

  private static void setStore(String location, SharedConfiguration.Builder shared) {
    Matcher bucket = BUCKET.matcher(location);
    if (!bucket.matches()) {
      UsageChecks.check(
          location.startsWith("/"),
          "--backup-store must be s3://BUCKET/PREFIX, or an absolute path");
      UsageChecks.check(
          !location.matches("/(home|root|tmp|var/tmp|etc|usr|var/lib/quorate)(/.*)?"),
          "the node's service can't keep backups in "
              + location
              + "; mount the store below /srv or /mnt");
      shared
          .removeSettings("backup.s3.bucket")
          .clearEnvironment()
          .putSettings("backup.directory", location);
      return;
    }
    shared
        .removeSettings("backup.directory")
        .putSettings("backup.s3.bucket", bucket.group(1))
        .putSettings("backup.s3.prefix", bucket.group(2));
  }

  private static void setAccess(SharedConfiguration.Builder shared, Shell shell)
      throws IOException {
    shell
        .variable("AWS_REGION")
        .or(() -> shell.variable("AWS_DEFAULT_REGION"))
        .ifPresent(region -> shared.putSettings("backup.s3.region", region));
    shell
        .variable("AWS_ENDPOINT_URL_S3")
        .or(() -> shell.variable("AWS_ENDPOINT_URL"))
        .ifPresent(url -> shared.putSettings("backup.s3.endpoint", url));
    Optional<String> bundle = shell.variable("AWS_CA_BUNDLE");
    if (bundle.isPresent()) {
      shared.putFiles(
          SharedFile.STORE_AUTHORITIES.fileName(), TextFile.read(Path.of(bundle.get())));
    }

    UsageChecks.check(
        shell.variable("AWS_SESSION_TOKEN").isEmpty(),
        "AWS_SESSION_TOKEN is set, but the nodes need credentials that don't expire; give an access key, or unset the variables to use the machines' role");
    SharedFile.ENVIRONMENT.forEach(variable ->
        shell.variable(variable).ifPresent(value -> shared.putEnvironment(variable, value)));
  }
}
