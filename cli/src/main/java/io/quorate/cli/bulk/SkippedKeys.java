package io.quorate.cli.bulk;

import io.quorate.cli.CliException;
import io.quorate.client.Kv;
import io.quorate.client.MalformedJsonException;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * A spot check that the last keys which a resumed import skips are in the tenant. It detects a
 * deletion, which keeps the data id, and it is the only check of a checkpoint without a data id.
 * Applications may delete single keys, so it fails only if all are missing. Not thread-safe.
 */
final class SkippedKeys {
  /** The number of lines before the checkpoint whose keys are looked up. */
  static final int LINES = 16;

  private final Kv kv;
  private final Duration retryFor;
  private final Progress progress;
  private final RecordParser parser;
  private final List<byte[]> keys = new ArrayList<>();
  private int malformed;

  SkippedKeys(Kv kv, Duration retryFor, Progress progress, RecordParser parser) {
    this.parser = parser;
    this.kv = kv;
    this.retryFor = retryFor;
    this.progress = progress;
  }

  /** Adds the key of the reader's current line, unless it can have expired. */
  void add(LineReader reader) throws IOException {
    if (reader.blank()) {
      return;
    }
    try {
      RecordParser.ParsedRecord record =
          parser.parse(reader.buffer(), reader.offset(), reader.length());
      if (!record.isLeased() && record.expiresInMs() == -1) {
        keys.add(record.key());
      }
    } catch (MalformedJsonException e) {
      malformed++;
    }
  }

  /** Fails if the tenant has none of the keys, and warns if the checkpoint can't be verified. */
  void verify(ImportState state, boolean hasSameDataId) throws InterruptedException {
    String obstacle = "the last of them were rejected or can have expired";
    boolean areAllMissing = false;
    try {
      for (byte[] key : keys) {
        if (new Backoff(retryFor).retry(() -> kv.get(key)).isPresent()) {
          return;
        }
      }
      if (keys.size() + malformed > state.rejected()) {
        throw CliException.conflict(
            "can't resume after line %s: the last keys that were imported are not in the tenant; start over with --restart"
                .formatted(state.lines()));
      }
      areAllMissing = !keys.isEmpty();
    } catch (QuorateException e) {
      // A role may lack the right to read, and the key of a rejected line may be invalid.
      if (e.code().isTransient()
          || (e.code() != ErrorCode.PERMISSION_DENIED && state.rejected() == 0)) {
        throw e;
      }
      obstacle = e.detail();
    }
    if (!hasSameDataId || areAllMissing) {
      progress.say(
          "warning: can't verify that the tenant has the first %s lines (%s); if they were deleted, or it was restored or created again, use --restart"
              .formatted(state.lines(), obstacle));
    }
  }
}
