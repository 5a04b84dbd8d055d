package io.quorate.storage.platform.config;

import io.quorate.model.machine.MachineNames;
import io.quorate.model.machine.SharedFile;
import io.quorate.proto.config.ConfigException;
import io.quorate.proto.file.TextFile;
import io.quorate.runtime.settings.Setting;
import io.quorate.runtime.settings.Settings;
import java.io.IOException;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The settings of a node that issues certificates, and what it passes on to new machines.
 *
 * @param gatewayHosts further names in all gateways' certificates
 * @param settings the shared ones that differ from their defaults, without those of {@code files};
 *     they can be secret
 */
public record AuthorityConfig(
    long lifetimeMs,
    List<String> gatewayHosts,
    Map<String, String> settings,
    Map<SharedFile, Path> files) {
  static Optional<AuthorityConfig> read(Settings settings, List<Setting> schema) {
    if (settings.text(SharedFile.AUTHORITY_KEY.setting()).isEmpty()) {
      return Optional.empty();
    }
    if (settings.text(SharedFile.AUTHORITIES.setting()).isEmpty()) {
      throw new ConfigException("authority.key_file needs tls.ca, with that key's certificate");
    }
    List<String> hosts = settings.list("authority.gateway_hosts");
    if (!hosts.stream().allMatch(MachineNames::isHost)) {
      throw new ConfigException("authority.gateway_hosts must be DNS names or IP addresses");
    }
    Map<String, String> shared = new TreeMap<>();
    Stream.concat(Settings.OF_ALL.stream(), schema.stream())
        .filter(setting -> SharedFile.isSettingOfNodes(setting.name()))
        .forEach(setting ->
            settings
                .text(setting.name())
                .filter(text -> !text.equals(setting.initial()))
                .ifPresent(text -> shared.put(setting.name(), text)));
    shared.computeIfPresent("backup.directory", (key, text) -> settings.path(key).toString());
    if (shared.containsKey("cluster.master_key_command")
        || shared.containsKey("cluster.master_key")) {
      shared.remove(SharedFile.MASTER_KEY.setting());
    }
    Map<SharedFile, Path> files = new EnumMap<>(SharedFile.class);
    for (SharedFile file : SharedFile.values()) {
      if (shared.remove(file.setting()) != null) {
        files.put(file, settings.path(file.setting()));
      }
    }
    return Optional.of(
        new AuthorityConfig(
            settings.number("authority.certificate_lifetime_ms"), hosts, shared, files));
  }

  /** Reads the current content of one of {@link #files}. */
  public String text(SharedFile file) {
    Path path = Objects.requireNonNull(files.get(file));
    try {
      return TextFile.read(path);
    } catch (IOException e) {
      throw ConfigException.unavailable(file.setting() + ": " + path + " can't be read", e);
    }
  }

  @Override
  public String toString() {
    return "AuthorityConfig" + files;
  }
}
