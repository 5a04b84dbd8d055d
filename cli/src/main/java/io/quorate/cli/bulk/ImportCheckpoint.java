package io.quorate.cli.bulk;

import io.quorate.cli.CliException;
import io.quorate.cli.ExitCode;
import io.quorate.cli.FileErrors;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The checkpoint of an import: the position up to which all batches are acknowledged, and its state
 * file.
 *
 * <p>Batches complete in any order. A later run resends those beyond a gap, which is idempotent.
 * Saving costs an fsync, so it happens at most twice a second and once at the end. Thread-safe.
 */
final class ImportCheckpoint {
  private static final long SAVE_EVERY_NANOS = 500_000_000;

  private final Progress progress;

  /** Batches that were acknowledged out of order, by number. */
  private final Map<Long, InputPosition> early = new TreeMap<>();

  /** The number of the first batch that is not acknowledged. */
  private long nextBatch;

  /** Null if progress is not saved, or after a save has failed. */
  private @Nullable StateFile<ImportState> file;

  private InputPosition position = InputPosition.START;
  private InputPosition saved = InputPosition.START;
  private long savedAt = System.nanoTime();
  private boolean completed;

  ImportCheckpoint(@Nullable StateFile<ImportState> file, Progress progress) {
    this.file = file;
    this.progress = progress;
  }

  /** Advances the reader to the checkpoint, and verifies that the input is unchanged. */
  synchronized InputPosition start(LineReader reader, boolean restart) throws IOException {
    Optional<ImportState> kept = file == null || restart ? Optional.empty() : file.load();
    if (kept.isEmpty()) {
      return InputPosition.START;
    }
    InputPosition wanted = kept.get().position();
    while (reader.position().lines() < wanted.lines() && reader.next()) {
      // The reader checksums the lines that it skips.
    }
    InputPosition found = reader.position();
    if (found.bytes() != wanted.bytes() || found.crc32c() != wanted.crc32c()) {
      throw new CliException(
          ExitCode.CONFLICT,
          "the input has changed: its first %s lines differ from those already imported; start over with --restart"
              .formatted(wanted.lines()));
    }
    position = wanted;
    saved = wanted;
    return wanted;
  }

  /**
   * Records an acknowledged batch.
   *
   * @param end the position after its last line
   * @param rejections how many lines were rejected since the batch before it
   */
  synchronized void done(long batch, InputPosition end, int rejections) {
    early.put(batch, end.withRejected(rejections));
    for (InputPosition reached; (reached = early.remove(nextBatch)) != null; nextBatch++) {
      position = reached.withRejected(position.rejected() + reached.rejected());
    }
    progress.update(position.lines(), position.bytes());
    if (System.nanoTime() - savedAt > SAVE_EVERY_NANOS) {
      keep();
    }
  }

  /**
   * Saves the position, unless the import is complete. If saving fails, the import continues
   * without a checkpoint.
   */
  synchronized void keep() {
    if (file == null || completed || position.equals(saved)) {
      return;
    }
    try {
      file.save(ImportState.of(file.owner(), position));
      saved = position;
      savedAt = System.nanoTime();
    } catch (IOException e) {
      progress.say(
          "warning: can't save progress in %s; after an interruption the import starts %s. Use --state to save it elsewhere"
              .formatted(
                  FileErrors.text(e),
                  saved.lines() == 0 ? "from the beginning" : "after line " + saved.lines()));
      file = null;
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
          "the first %s lines are written; the same command resumes after them (state: %s)"
              .formatted(saved.lines(), file.path()));
    }
  }
}
