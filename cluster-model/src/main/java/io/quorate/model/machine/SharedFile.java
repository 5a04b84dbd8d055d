package io.quorate.model.machine;

import io.quorate.internal.v1.SharedConfiguration;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The files that a join or a recovery file brings. A machine writes no others. */
public enum SharedFile {
  AUTHORITIES("ca.pem", "tls.ca"),
  AUTHORITY_KEY("ca.key", "authority.key_file"),
  CLUSTER_SECRET("cluster.secret", "cluster.secret_file"),
  MASTER_KEY("master.key", "cluster.master_key_file"),
  BACKUP_KEY("backup.key", "backup.key_file"),
  STORE_AUTHORITIES("s3-ca.pem", "backup.s3.ca");

  /** The variables that come with them: the credentials of the backup store. */
  public static final List<String> ENVIRONMENT =
      List.of("AWS_ACCESS_KEY_ID", "AWS_SECRET_ACCESS_KEY");

  private static final Pattern SHARED_SETTING =
      Pattern.compile(
          "(cluster|raft|scrub|repair|erasure|jobs|autopilot|backup|authority)\\..+|tls\\.ca");

  private final String fileName;
  private final String setting;

  SharedFile(String fileName, String setting) {
    this.fileName = fileName;
    this.setting = setting;
  }

  public String fileName() {
    return fileName;
  }

  /** The node's setting that names the file. */
  public String setting() {
    return setting;
  }

  public boolean isForGateways() {
    return this == AUTHORITIES || isSettingOfGateways(setting);
  }

  /** The files with the secrets and the authority of a cluster. */
  public static Stream<String> namesOfKeys() {
    return Stream.of(values()).filter(file -> file != STORE_AUTHORITIES).map(SharedFile::fileName);
  }

  /** Whether one configuration has the secrets and the authority of another. */
  public static boolean hasKeysOf(SharedConfiguration one, SharedConfiguration other) {
    return other.getFilesMap().entrySet().stream()
        .filter(file -> !file.getKey().equals(STORE_AUTHORITIES.fileName))
        .allMatch(file -> file.getValue().equals(one.getFilesOrDefault(file.getKey(), "")));
  }

  /** Whether a new node takes this setting from the cluster. */
  public static boolean isSettingOfNodes(String key) {
    return SHARED_SETTING.matcher(key).matches();
  }

  public static boolean isSettingOfGateways(String key) {
    return key.startsWith("cluster.");
  }
}
