package io.quorate.storage.platform.identity;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.quorate.internal.v1.CatalogView;
import io.quorate.model.catalog.FormatLevel;
import io.quorate.runtime.settings.SoftwareVersion;
import io.quorate.storage.platform.file.DurableFiles;
import io.quorate.storage.platform.file.UncheckedIo;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a node from running in a cluster whose format level its version does not know. The level is
 * kept in the data directory, as a decimal number in the file {@code format-level}, because such a
 * version may be unable to read the catalog. Thread-safe; blocks.
 */
public final class FormatLevelGuard {
  private static final Logger LOG = LoggerFactory.getLogger(FormatLevelGuard.class);

  private final Path file;
  private final CompletableFuture<String> refusal = new CompletableFuture<>();
  private int recorded;

  /**
   * @throws IdentityException if the directory was used at a level that this version does not know
   */
  public FormatLevelGuard(Path dataDirectory) {
    this.file = dataDirectory.resolve("format-level");
    this.recorded = read(file);
    if (recorded > FormatLevel.SUPPORTED.number()) {
      throw new IdentityException(reason(recorded));
    }
  }

  /** Records the level of a view of the catalog. */
  public synchronized void observe(CatalogView view) {
    int level = view.getCluster().getFormatLevel();
    if (level <= recorded) {
      return;
    }
    write(level);
    recorded = level;
    if (level > FormatLevel.SUPPORTED.number()) {
      refusal.complete(reason(level));
    }
  }

  /** Rewrites the file if it differs from the recorded level, and returns whether it did. */
  public synchronized boolean restore() {
    if (recorded == 0 || DurableFiles.holds(file, bytes(recorded))) {
      return false;
    }
    LOG.error("{} was damaged, and is written again", file);
    write(recorded);
    return true;
  }

  private void write(int level) {
    UncheckedIo.run(
        file + " can't be written",
        () -> DurableFiles.replace(file, ByteBuffer.wrap(bytes(level))));
  }

  private static byte[] bytes(int level) {
    return (level + "\n").getBytes(ISO_8859_1);
  }

  /** Completes with the reason when the node must stop. */
  public CompletionStage<String> refusal() {
    return refusal;
  }

  private static int read(Path file) {
    try {
      return Integer.parseInt(Files.readString(file, ISO_8859_1).strip());
    } catch (NoSuchFileException noLevelYet) {
      return 0;
    } catch (IOException | NumberFormatException e) {
      throw new IdentityException(
          file + " can't be read: delete it, and the node writes it again: " + e.getMessage(), e);
    }
  }

  private static String reason(int level) {
    return ("this node can't run: the cluster has format level %s, and version %s understands only"
            + " level %s; install the version that the other nodes run")
        .formatted(level, SoftwareVersion.current(), FormatLevel.SUPPORTED.number());
  }
}
