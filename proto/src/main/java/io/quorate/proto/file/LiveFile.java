package io.quorate.proto.file;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A small parsed file that is reloaded when it changes. Each access reads the file's modification
 * time, so it suits rare access. Invalid content leaves the old value in use. Thread-safe.
 */
public final class LiveFile<T> implements Supplier<T> {
  private static final Logger log = LoggerFactory.getLogger(LiveFile.class);

  private final Path file;
  private final Function<byte[], T> parser;
  private @Nullable FileTime readAt;
  private @Nullable String failure;
  private T content;

  private LiveFile(Path file, Function<byte[], T> parser) throws IOException {
    this.file = file;
    this.parser = parser;
    this.readAt = Files.getLastModifiedTime(file);
    this.content = parser.apply(Files.readAllBytes(file));
  }

  /**
   * Loads the file for the first time.
   *
   * @param parser throws a RuntimeException for invalid content; the message may be logged
   */
  public static <T> LiveFile<T> open(Path file, Function<byte[], T> parser) {
    try {
      return new LiveFile<>(file, parser);
    } catch (IOException e) {
      throw new UncheckedIOException(file + " can't be read: " + e.getMessage(), e);
    }
  }

  @Override
  public synchronized T get() {
    try {
      FileTime changedAt = Files.getLastModifiedTime(file);
      if (!changedAt.equals(readAt)) {
        // A failed read is retried: correcting a file's permissions does not change this time.
        byte[] bytes = Files.readAllBytes(file);
        FileTime wasReadAt = readAt;
        readAt = changedAt;
        content = parser.apply(bytes);
        if (wasReadAt != null || failure != null) {
          log.info("file reloaded file={}", file);
        }
        failure = null;
      }
    } catch (IOException e) {
      // The file may come back with its old time.
      readAt = null;
      fail(e);
    } catch (RuntimeException e) {
      fail(e);
    }
    return content;
  }

  private void fail(Exception cause) {
    String reason = cause.toString();
    if (!reason.equals(failure)) {
      log.warn("reload failed, keeping the previous content file={} error={}", file, reason);
    }
    failure = reason;
  }

  /** Makes the next access read the file, even if its time has not changed. */
  public synchronized void invalidate() {
    readAt = null;
  }

  /** Why the file's current content is not in use; empty if it is. */
  public synchronized Optional<String> failure() {
    var _ = get();
    return Optional.ofNullable(failure);
  }
}
