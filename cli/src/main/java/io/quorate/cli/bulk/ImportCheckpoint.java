package io.quorate.cli.bulk;

import io.quorate.cli.CliException;
import io.quorate.cli.FileErrors;
import java.io.IOException;
import java.util.LinkedHashSet;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The checkpoint of an import and its state file: the end of the last complete window, and the
 * requests of the next window that are acknowledged.
 *
 * <p>A later run skips those requests. It sends the others under the same idempotency keys, so that
 * the cluster does not apply one again that was in flight. Saving costs an fsync, so it happens
 * after each window, and at most twice a second in between. Thread-safe.
 */
final class ImportCheckpoint {
  private static final long SAVE_EVERY_NANOS = 500_000_000;

  private final Progress progress;

  /** The names of the acknowledged requests after {@link #position}. */
  private final Set<String> written = new LinkedHashSet<>();

  /** The prefix of idempotency keys. */
  private String id = UUID.randomUUID().toString();

  /** Null if progress is not saved, or after a save has failed. */
  private @Nullable StateFile<ImportState> file;

  private InputPosition position = InputPosition.START;
  private InputPosition saved = InputPosition.START;
  private boolean isSaved = true;
  private long savedAt = System.nanoTime();
  private boolean completed;

  ImportCheckpoint(@Nullable StateFile<ImportState> file, Progress progress) {
    this.file = file;
    this.progress = progress;
  }

  /**
   * Advances the reader to the checkpoint, and verifies that the input and the target still match
   * it.
   */
  synchronized InputPosition start(LineReader reader, boolean restart, SkippedKeys skipped)
      throws IOException, InterruptedException {
    if (file != null && restart) {
      // The first lines may overwrite later ones, which the old checkpoint would let a run skip.
      file.delete();
    }
    Optional<ImportState> kept = file == null ? Optional.empty() : file.load();
    if (kept.isEmpty()) {
      return InputPosition.START;
    }
    InputPosition wanted = kept.get().position();
    while (reader.position().lines() < wanted.lines() && reader.next()) {
      // The reader checksums the lines that it skips.
      if (wanted.lines() - reader.line() < SkippedKeys.LINES) {
        skipped.add(reader);
      }
    }
    InputPosition found = reader.position();
    if (found.bytes() != wanted.bytes() || found.crc32c() != wanted.crc32c()) {
      throw CliException.conflict(
          "the input has changed: its first %s lines differ from those already imported; start over with --restart"
              .formatted(wanted.lines()));
    }
    skipped.verify(
        kept.get(), file != null && file.dataId() != null && kept.get().dataId() != null);
    position = wanted;
    saved = wanted;
    id = Objects.requireNonNullElse(kept.get().id(), id);
    written.addAll(kept.get().written());
    return wanted;
  }

  /** Returns the idempotency key of the request with this name. */
  synchronized String idempotencyKey(String name) {
    return id + "/" + name;
  }

  /** Whether an earlier run got the request with this name acknowledged. */
  synchronized boolean isWritten(String name) {
    return written.contains(name);
  }

  /** Records an acknowledged request of the current window. */
  synchronized void written(String name) {
    written.add(name);
    isSaved = false;
    if (System.nanoTime() - savedAt > SAVE_EVERY_NANOS) {
      keep();
    }
  }

  /**
   * Records an acknowledged window.
   *
   * @param end the position after its last line, with the number of its own rejected lines
   */
  synchronized void advance(InputPosition end) {
    position = end.withRejected(position.rejected() + end.rejected());
    written.clear();
    isSaved = false;
  }

  /** Displays the progress when this part, from 0 to 1, of the window up to {@code end} is done. */
  synchronized void show(InputPosition end, double part) {
    progress.update(
        position.lines() + Math.round(part * (end.lines() - position.lines())),
        position.bytes() + Math.round(part * (end.bytes() - position.bytes())));
  }

  /**
   * Saves the position, unless the import is complete. If saving fails, the import continues
   * without a checkpoint.
   */
  synchronized void keep() {
    // A run that says nothing about resuming must write every line, so the start is never saved.
    if (file == null || completed || isSaved || position.lines() == 0) {
      return;
    }
    try {
      file.save(ImportState.of(file, position, id, written));
      isSaved = true;
      saved = position;
      savedAt = System.nanoTime();
    } catch (IOException e) {
      progress.say(
          "warning: can't save progress in %s; after an interruption the import starts %s. Use --state to save it elsewhere"
              .formatted(
                  FileErrors.text(e),
                  saved.lines() == 0 ? "from the beginning" : "after line " + saved.lines()));
      file = null;
      // A later run may write earlier windows again, and must then not deduplicate the later ones.
      id = UUID.randomUUID().toString();
    }
  }

  /** Deletes the checkpoint, once everything is acknowledged. */
  synchronized void complete() throws IOException {
    completed = true;
    if (file != null) {
      file.delete();
    }
  }

  /** Saves the position after a failure or a signal, and says how to resume from it. */
  synchronized void interrupted() {
    keep();
    if (file != null && !completed) {
      progress.say(
          "the input is written up to line %s; the same command resumes after it (state: %s)"
              .formatted(saved.lines(), file.path()));
    }
  }
}
