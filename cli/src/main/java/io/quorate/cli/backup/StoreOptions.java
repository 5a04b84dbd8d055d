package io.quorate.cli.backup;

import io.quorate.cli.CliException;
import io.quorate.cli.ExitCode;
import io.quorate.cli.UsageChecks;
import io.quorate.cli.context.GatewayOptions;
import io.quorate.client.admin.AdminRequest;
import io.quorate.model.backup.StoredBackups;
import io.quorate.model.secret.SealedException;
import io.quorate.proto.config.ConfigException;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Options that select a backup store to read directly, without a cluster. */
final class StoreOptions {
  @Option(
      names = "--directory",
      paramLabel = "DIR",
      description = "Read the backup store in this directory; no cluster is needed.")
  @Nullable Path directory;

  @Option(
      names = "--key-file",
      paramLabel = "FILE",
      description = "With --directory: the key that the backups are encrypted under.")
  @Nullable Path keyFile;

  @Option(
      names = "--config",
      paramLabel = "FILE",
      description = "Read the backup store named in this node configuration; no cluster is needed.")
  @Nullable Path config;

  /** Reads from the selected store; without one, sends the request to the cluster. */
  <T> T readOrCall(
      Function<StoredBackups, T> read, GatewayOptions options, AdminRequest<T> request) {
    return open().map(read).orElseGet(() -> options.admin().call(request));
  }

  /** Opens the selected store; empty if no store is configured. */
  Optional<StoredBackups> open() {
    UsageChecks.check(
        directory == null ? keyFile == null : config == null,
        "give --directory, with --key-file if it is encrypted, or --config");
    if (directory == null && config == null) {
      return Optional.empty();
    }
    if (directory != null && !Files.isDirectory(directory)) {
      throw CliException.notFound("there is no directory " + directory);
    }
    try {
      return Optional.of(
          opener()
              .open(
                  Optional.ofNullable(config),
                  Optional.ofNullable(directory),
                  Optional.ofNullable(keyFile)));
    } catch (ConfigException | SealedException e) {
      throw new CliException(ExitCode.USAGE, String.valueOf(e.getMessage()), e);
    }
  }

  /** Loads the storage node's jar on demand, so that other commands start faster. */
  private static StoredBackups.Opener opener() {
    List<URL> jars = new ArrayList<>();
    String lib = System.getProperty("quorate.lib", "");
    try (DirectoryStream<Path> found =
        Files.newDirectoryStream(Path.of(lib), "quorate-storage-node-*.jar")) {
      for (Path jar : found) {
        jars.add(jar.toUri().toURL());
      }
    } catch (IOException e) {
      throw CliException.error("can't read " + lib + ": " + e.getMessage());
    }
    ClassLoader loader =
        new URLClassLoader(jars.toArray(URL[]::new), StoreOptions.class.getClassLoader());
    return ServiceLoader.load(StoredBackups.Opener.class, loader)
        .findFirst()
        .orElseThrow(() ->
            CliException.error(
                "this installation lacks quorate-storage-node.jar in "
                    + lib
                    + "; reading a store needs the full package, not the CLI alone"));
  }
}
