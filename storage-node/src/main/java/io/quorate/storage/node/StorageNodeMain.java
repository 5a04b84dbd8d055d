package io.quorate.storage.node;

import io.quorate.proto.config.ConfigException;
import io.quorate.proto.error.QuorateException;
import io.quorate.runtime.jvm.CompilerPriority;
import io.quorate.runtime.jvm.ElasticHeap;
import io.quorate.runtime.jvm.StandardStreams;
import io.quorate.runtime.settings.LiveConfig;
import io.quorate.runtime.settings.ReloadSignal;
import io.quorate.runtime.settings.SoftwareVersion;
import io.quorate.storage.background.backup.store.BackupStore;
import io.quorate.storage.platform.config.NodeConfig;
import io.quorate.storage.platform.config.NodeConfigFile;
import io.quorate.storage.platform.file.DurableFiles;
import io.quorate.storage.platform.file.NewFile;
import io.quorate.storage.platform.identity.IdentityException;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Entry point of a storage node: {@code --config FILE}. Exits with 0 after SIGTERM or SIGINT, 2 for
 * an invalid configuration or data directory, and 1 for other startup failures. SIGHUP reloads the
 * settings. With {@code --recover-meta} appended, {@link RecoveryPrompt} runs instead; with {@code
 * --extract-backup BACKUP FILE [TENANT]}, the keys of a backup are written to a file, which needs
 * no cluster.
 */
public final class StorageNodeMain {
  private static final Logger LOG = LoggerFactory.getLogger(StorageNodeMain.class);
  private static final int FAILED = 1;
  private static final int INVALID_USAGE = 2;
  private static final long STOP_MS = 7_500;

  private StorageNodeMain() {}

  public static void main(String[] args) {
    // Libraries also use the default locale for machine-readable names, numbers and dates.
    Locale.setDefault(Locale.ROOT);
    boolean recovers = args.length == 3 && args[2].equals("--recover-meta");
    boolean extracts = (args.length == 5 || args.length == 6) && args[2].equals("--extract-backup");
    if (!recovers && !extracts) {
      StandardStreams.makeNonBlocking();
    }
    if ((args.length != 2 && !recovers && !extracts) || !args[0].equals("--config")) {
      LOG.error(
          "usage: quorate node --config FILE"
              + " [--recover-meta | --extract-backup BACKUP FILE [TENANT]]");
      exit(INVALID_USAGE);
      return;
    }
    try {
      Optional<ReloadSignal> signal =
          recovers || extracts ? Optional.empty() : Optional.of(ReloadSignal.install());
      LiveConfig<NodeConfig> live = NodeConfigFile.open(Path.of(args[1]), System.getenv());
      NodeConfig config = live.get();
      unpackNativeLibrariesInto(config.node().dataDir().resolve("native"));
      if (recovers) {
        exit(RecoveryPrompt.confirm(config, System.in, System.out) ? 0 : FAILED);
      }
      if (extracts) {
        extract(config, args[3], Path.of(args[4]), args.length == 6 ? args[5] : "");
        exit(0);
      }
      run(live);
      signal.orElseThrow().serve(live);
    } catch (QuorateException e) {
      LOG.error("{}", e.getMessage());
      exit(FAILED);
    } catch (ConfigException | IdentityException e) {
      LOG.error("{}", e.getMessage());
      exit(exitCode(e));
    } catch (IOException | RuntimeException e) {
      LOG.error("the node did not start", e);
      exit(FAILED);
    }
  }

  /** systemd restarts the node unless it exits with {@link #INVALID_USAGE}. */
  static int exitCode(RuntimeException failure) {
    boolean isTransient =
        failure instanceof ConfigException config
            ? config.isTransient()
            : failure.getCause() instanceof IOException;
    return isTransient ? FAILED : INVALID_USAGE;
  }

  private static void extract(NodeConfig config, String backupId, Path file, String tenant)
      throws IOException {
    try (NewFile lines = DurableFiles.create(file);
        BufferedOutputStream out = new BufferedOutputStream(lines)) {
      long keys = BackupStore.offline(config.backup()).extract(backupId, tenant, out);
      out.flush();
      lines.commit();
      LOG.info("{} keys of backup {} written to {}", keys, backupId, file);
    }
  }

  private static void run(LiveConfig<NodeConfig> config) {
    LOG.info("version {}, configuration: {}", SoftwareVersion.current(), config.get().settings());
    CompilerPriority.lower();
    ElasticHeap.start();
    StorageNode node = StorageNode.start(config);
    Runtime.getRuntime().addShutdownHook(new Thread(() -> stop(node, 0), "stop"));
    var _ =
        node.refusal()
            .thenAcceptAsync(
                reason -> {
                  LOG.error("{}", reason);
                  stop(node, INVALID_USAGE);
                },
                Thread.ofPlatform().name("refusal")::start);
  }

  /**
   * Moves the directory for temporary files, out of which libraries load their native code: the
   * system's may be read-only or forbid execution. Deletes what a killed process left there.
   */
  private static void unpackNativeLibrariesInto(Path directory) {
    try {
      Files.createDirectories(directory);
      try (DirectoryStream<Path> left = Files.newDirectoryStream(directory, Files::isRegularFile)) {
        for (Path file : left) {
          Files.delete(file);
        }
      }
    } catch (IOException e) {
      throw ConfigException.unavailable(
          "node.data_dir: can't write to " + directory + ": " + e.getMessage(), e);
    }
    System.setProperty("java.io.tmpdir", directory.toAbsolutePath().toString());
  }

  /**
   * Halts with the given code after a clean shutdown; otherwise the JVM's exit code would report
   * the signal.
   */
  private static void stop(StorageNode node, int cleanCode) {
    Thread stopping = new Thread(node::stop, "stopping");
    stopping.start();
    int code = cleanCode;
    try {
      stopping.join(STOP_MS);
      if (stopping.isAlive()) {
        LOG.error("the node did not stop within {} ms; it is ended", STOP_MS);
        code = FAILED;
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      code = FAILED;
    }
    exit(code);
  }

  /** Threads of a half-started node must not keep the process alive. */
  private static void exit(int code) {
    StandardStreams.flush();
    Runtime.getRuntime().halt(code);
  }
}
