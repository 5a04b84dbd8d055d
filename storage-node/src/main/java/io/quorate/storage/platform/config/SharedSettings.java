package io.quorate.storage.platform.config;

import io.quorate.model.secret.MasterKeySource;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The settings that all nodes must agree on, because whichever node leads a group applies its own,
 * or, for the autopilot, because a new value waits until they do. Health compares them. Keys appear
 * as fingerprints. The path of a directory and the endpoint of a bucket are left out, since nodes
 * may reach one store in different ways.
 */
public final class SharedSettings {
  public static final String STORE = "backup store";
  public static final String BACKUP_KEY = "backup key";
  public static final String MASTER_KEY = "master key";
  public static final String REPLACE_AFTER = "autopilot.replace_after_ms";
  public static final String BALANCE_AFTER = "autopilot.balance_after_ms";
  public static final String GROUP_BYTES = "autopilot.group_bytes";
  public static final String GROUP_OPERATIONS = "autopilot.group_operations_per_second";

  private static final String NONE = "none";

  private SharedSettings() {}

  /** The current values by name; key files are reloaded while a node runs. */
  public static Map<String, String> of(NodeConfig config) {
    BackupConfig backup = config.backup();
    Map<String, String> settings = new TreeMap<>();
    settings.put(STORE, store(backup));
    settings.put(BACKUP_KEY, fingerprint(backup.keys()));
    settings.put(MASTER_KEY, fingerprint(config.cluster().masterKeys()));
    settings.put("backup.archive_interval_ms", Long.toString(backup.archiveMs()));
    settings.put("backup.owner_restores", Integer.toString(backup.ownerRestores()));
    settings.put("raft.election_timeout_ms", Integer.toString(config.raft().electionTimeoutMs()));
    settings.put("raft.history_ms", Long.toString(config.raft().historyMs()));
    settings.put("raft.history_bytes", Long.toString(config.raft().historyBytes()));
    ofAutopilot(config).forEach((name, value) -> settings.put(name, Long.toString(value)));
    config
        .authority()
        .ifPresent(authority -> {
          settings.put("authority.certificate_lifetime_ms", Long.toString(authority.lifetimeMs()));
          settings.put(
              "authority.gateway_hosts", new TreeSet<>(authority.gatewayHosts()).toString());
        });
    return settings;
  }

  /** The autopilot's settings by name, as this node is configured. */
  public static Map<String, Long> ofAutopilot(NodeConfig config) {
    NodeConfig.Controller controller = config.controller();
    return Map.of(
        REPLACE_AFTER, controller.replaceAfterMs(),
        BALANCE_AFTER, controller.balanceAfterMs(),
        GROUP_BYTES, controller.groupBytes(),
        GROUP_OPERATIONS, controller.groupOperationsPerSecond());
  }

  private static String store(BackupConfig backup) {
    return backup
        .bucket()
        .map(bucket -> "s3://" + bucket.name() + "/" + bucket.prefix().replaceAll("^/+|/+$", ""))
        .orElse(backup.directory().isPresent() ? "a directory" : NONE);
  }

  private static String fingerprint(MasterKeySource source) {
    return source.keys().map(keys -> String.join("+", keys.keyIds())).orElse(NONE);
  }
}
