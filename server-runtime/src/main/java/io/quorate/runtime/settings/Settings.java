package io.quorate.runtime.settings;

import io.quorate.model.catalog.CatalogAge;
import io.quorate.model.secret.MasterKeySource;
import io.quorate.model.secret.SealedException;
import io.quorate.proto.config.ConfigException;
import io.quorate.proto.config.HostPort;
import io.quorate.proto.file.TextFile;
import io.quorate.proto.tls.TlsFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A process's configuration: a YAML file flattened to a map from dotted key to text, overridden by
 * {@code QUORATE_SECTION_KEY} environment variables. Relative paths are resolved against the file's
 * directory.
 *
 * <p>Keys that are not in the schema are rejected first: a node that silently runs with a default
 * because of a typo can lose data. Every method fails with a {@link ConfigException} that names the
 * key.
 */
public final class Settings {
  private static final Logger LOG = LoggerFactory.getLogger(Settings.class);

  private static final int MIN_SECRET_CHARACTERS = 16;

  /** The settings common to all processes of a cluster. */
  public static final List<Setting> OF_ALL =
      List.of(
          Setting.text("cluster.name", "Name of the cluster, the same in all its processes"),
          Setting.text(
              "cluster.secret_file",
              "File with a secret of 16 characters or more, by which processes trust each other"),
          Setting.text(
              "cluster.master_key_file",
              "File with keys (`openssl rand -base64 32`) for secrets in the catalog, one a line: the"
                  + " first encrypts, all decrypt. The same in all processes. To change it, see"
                  + " docs/operating/ROTATION.md. Read again when it changes"),
          Setting.secret("cluster.master_key", "The master key itself, instead of a file"),
          Setting.secret(
              "cluster.master_key_command",
              "Shell command that prints the master keys at start, instead of a file"),
          Setting.number(
                  "cluster.max_catalog_age_ms",
                  CatalogAge.DEFAULT_MAX_MS,
                  CatalogAge.PROMISED_MS,
                  86_400_000)
              .means(
                  "A process rejects clients if no quorum of `meta` has confirmed its catalog for this long. Behind a partition, revoked credentials work for this long"),
          Setting.text(
              "discovery.dns_servers[]",
              "DNS servers for discovery, each as `IP` or `IP:PORT`; default: those of the system"),
          Setting.text(
              "discovery.consul.url",
              "http://127.0.0.1:8500",
              "Consul's HTTP API, for addresses of the form `consul+SERVICE`"),
          Setting.text("discovery.consul.tag", "Only the instances with this tag are used"),
          Setting.text(
              "discovery.consul.token_file",
              "File with an ACL token of Consul. Read again when it changes"),
          Setting.text(
              "discovery.consul.ca",
              "PEM file that Consul's certificate is verified with; default: the JVM's CAs. Read again when it changes"),
          LogLevels.LEVEL,
          LogLevels.LEVELS,
          Setting.flag(
              "admit_unknown_machines",
              "Whether servers whose machine key this process does not know are admitted, unless they were removed. Only for a server that has missed their joins"),
          Setting.flag(
              "plaintext",
              "Whether other machines may be served without TLS, in a trusted network"),
          Setting.text(
              "tls.certificate",
              "PEM file with the process's certificate. Read again when it changes"),
          Setting.text(
              "tls.private_key",
              "PEM file with the key of `tls.certificate`. Read again when it changes"));

  private final Path directory;
  private final SortedMap<String, String> values;
  private final Map<String, Setting> schema;

  /** What each key command has printed. A reload runs only commands that have changed. */
  private final Map<String, MasterKeySource> printedKeys;

  Settings(
      Path directory,
      Map<String, Setting> schema,
      SortedMap<String, String> values,
      Map<String, MasterKeySource> printedKeys) {
    this.directory = directory;
    this.schema = schema;
    this.values = values;
    this.printedKeys = printedKeys;
  }

  /**
   * Loads a configuration file.
   *
   * @param schema the keys of this kind of process, in addition to {@link #OF_ALL}
   * @param type builds the typed configuration; its errors are prefixed with the file name
   */
  public static <T> T read(
      Path file,
      Map<String, String> environment,
      List<Setting> schema,
      Function<Settings, T> type) {
    return new SettingsFile(file, environment, schema).read(new HashMap<>(), type);
  }

  /** The effective configuration by key, defaults included. Secrets are masked. */
  public Map<String, String> inForce() {
    return masked(effective());
  }

  static Map<String, String> masked(Map<String, Setting.Value> values) {
    Map<String, String> shown = new LinkedHashMap<>();
    values.forEach((key, value) -> shown.put(key, value.toString()));
    return shown;
  }

  Map<String, Setting.Value> effective() {
    Map<String, Setting.Value> all = new LinkedHashMap<>();
    schema.forEach((name, setting) -> {
      if (name.endsWith(".*")) {
        String section = name.substring(0, name.length() - 1);
        values
            .subMap(section, section + Character.MAX_VALUE)
            .forEach((key, text) -> all.put(key, setting.value(text)));
      } else {
        text(name).ifPresent(text -> all.put(name, setting.value(text)));
      }
    });
    return all;
  }

  /** The configured value, or else the default. */
  public Optional<String> text(String key) {
    String set = values.get(key);
    return Optional.ofNullable(set == null ? schema(key).initial() : set)
        .filter(text -> set != null || !text.isEmpty());
  }

  private Setting schema(String key) {
    Setting setting = schema.get(key);
    if (setting == null) {
      throw new IllegalArgumentException(key + " is not in the schema");
    }
    return setting;
  }

  public String required(String key) {
    String text = text(key).orElseThrow(() -> new ConfigException(key + " is missing"));
    if (text.isBlank()) {
      throw new ConfigException(
          key + " is empty; give it a value in the file or in " + SettingsFile.variable(key));
    }
    return text;
  }

  public long number(String key) {
    return schema(key).parseNumber(required(key));
  }

  /** A number whose bounds fit in an int. */
  public int integer(String key) {
    return Math.toIntExact(number(key));
  }

  public boolean flag(String key) {
    return schema(key).parseFlag(required(key));
  }

  public HostPort address(String key) {
    return address(key, required(key));
  }

  /** The addresses of a section with user-chosen names, by name. */
  public SortedMap<String, HostPort> addresses(String section) {
    SortedMap<String, HostPort> addresses = new TreeMap<>();
    String prefix = section + ".";
    values.forEach((key, text) -> {
      if (key.startsWith(prefix)) {
        addresses.put(key.substring(prefix.length()), address(key, text));
      }
    });
    return addresses;
  }

  /** The elements of a list; empty if it is not set. */
  public List<String> list(String key) {
    return text(key).filter(text -> !text.isBlank()).stream()
        .flatMap(text -> Stream.of(text.strip().split("\\s*,\\s*", -1)))
        .toList();
  }

  public Path path(String key) {
    String text = required(key);
    if (text.startsWith("~") || text.startsWith("$")) {
      throw new ConfigException(
          "%s is \"%s\", but ~ and variables are not expanded; write the full path, or \"./%s\" for that very name"
              .formatted(key, text, text));
    }
    Path path;
    try {
      path = directory.resolve(text).normalize();
    } catch (InvalidPathException e) {
      throw new ConfigException(key + " can't be a path: " + e.getMessage(), e);
    }
    // Earlier releases kept the data of "data_dir: 010" in "8". The node must not start empty.
    Optional<Path> former = YamlText.retyped(text).map(directory::resolve).filter(Files::exists);
    if (former.isPresent() && !Files.exists(path)) {
      throw new ConfigException(
          "%s is \"%s\", which does not exist, but an earlier release read that value as %s; rename that path, or create %s"
              .formatted(key, text, former.get(), path));
    }
    return path;
  }

  /** The path of a file, which must be readable. */
  public Path file(String key) {
    Path file = path(key);
    if (!Files.isReadable(file)) {
      throw ConfigException.unavailable(key + ": " + file + " can't be read", null);
    }
    return file;
  }

  /** A secret read from a file, without surrounding whitespace. */
  public Secret secret(String key, int minCharacters) {
    Path file = file(key);
    try {
      String text = TextFile.read(file).strip();
      if (text.length() < minCharacters) {
        throw new ConfigException(
            key + ": " + file + " has under " + minCharacters + " characters");
      }
      return new Secret(text);
    } catch (IOException e) {
      throw ConfigException.unavailable(key + ": " + file + ": " + e.getMessage(), e);
    }
  }

  /** The shared secret with which nodes and gateways authenticate each other. */
  public Secret clusterSecret() {
    return secret("cluster.secret_file", MIN_SECRET_CHARACTERS);
  }

  /** The age of the catalog above which clients are rejected. */
  public long maxCatalogAgeMs() {
    return number("cluster.max_catalog_age_ms");
  }

  /** Encryption keys from a file, which is reloaded when it changes. */
  public MasterKeySource keyFile(String key) {
    try {
      return MasterKeySource.file(file(key));
    } catch (SealedException | UncheckedIOException e) {
      throw ConfigException.unavailable(key + " can't be used: " + e.getMessage(), e);
    }
  }

  /** Encryption keys that a shell command prints; blocks for up to a minute. */
  public MasterKeySource keyCommand(String key) {
    return printedKeys.computeIfAbsent(
        required(key), command -> CommandKeySource.run(key, command));
  }

  /** The master keys that encrypt the secrets in the catalog. */
  public MasterKeySource masterKeys() {
    // Either one overrides the file, which the packages and the Helm chart always name.
    if (text("cluster.master_key_command").isPresent()) {
      if (text("cluster.master_key").isPresent()) {
        throw new ConfigException("set either cluster.master_key or cluster.master_key_command");
      }
      return keyCommand("cluster.master_key_command");
    }
    if (text("cluster.master_key_file").isPresent() && text("cluster.master_key").isEmpty()) {
      return keyFile("cluster.master_key_file");
    }
    try {
      if (text("cluster.master_key").isPresent()) {
        return MasterKeySource.text(required("cluster.master_key"));
      }
    } catch (SealedException e) {
      throw new ConfigException("the master key can't be used: " + e.getMessage(), e);
    }
    LOG.warn(
        "no master key: a gateway can't issue tokens, and a node does not start; set"
            + " cluster.master_key_file, the same at all nodes and gateways");
    return MasterKeySource.NONE;
  }

  /**
   * The TLS files of a section; empty if none is configured.
   *
   * @param withCa whether the peer must present a certificate too (mutual TLS)
   */
  public Optional<TlsFiles> tls(String section, boolean withCa) {
    String ca = section + ".ca";
    if (text(section + ".certificate").isEmpty()
        && text(section + ".private_key").isEmpty()
        && (!withCa || text(ca).isEmpty())) {
      return Optional.empty();
    }
    return Optional.of(
        new TlsFiles(
            file(section + ".certificate"),
            file(section + ".private_key"),
            withCa ? Optional.of(file(ca)) : Optional.empty()));
  }

  private static HostPort address(String key, String text) {
    try {
      HostPort address = HostPort.parse(text);
      if (text.startsWith("_")) {
        throw new ConfigException(
            "\"" + text + "\" is a DNS SRV name; this setting takes one host:port");
      }
      return address;
    } catch (ConfigException e) {
      throw new ConfigException(key + ": " + e.getMessage(), e);
    }
  }
}
