package io.quorate.cli.bulk;

import io.quorate.cli.CliException;
import io.quorate.cli.ExitCode;
import io.quorate.cli.WholeFile;
import io.quorate.cli.output.Units;
import io.quorate.client.ByteSink;
import io.quorate.client.JsonBytes;
import io.quorate.client.KeyValue;
import io.quorate.client.Kv;
import io.quorate.client.Page;
import io.quorate.client.ScanRequest;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.queue.QueueName;
import io.quorate.proto.time.Timestamps;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Writes a scan as canonical NDJSON, with one page in memory at a time. Not thread-safe. */
final class Exporter {
  private static final int PAGE_ROWS = 5_000;
  private static final long SAVE_EVERY_NANOS = 1_000_000_000;
  private static final byte[] KEY = "{\"key\":".getBytes(StandardCharsets.US_ASCII);
  private static final byte[] VALUE = ",\"value\":".getBytes(StandardCharsets.US_ASCII);

  private static final byte[] EXPIRES_IN =
      ",\"expires_in_ms\":".getBytes(StandardCharsets.US_ASCII);

  private static final byte[] EXPIRES_AT = ",\"expires_at\":\"".getBytes(StandardCharsets.US_ASCII);

  private final Kv kv;
  private final ScanRequest request;
  private final Progress progress;
  private final ByteSink lines = new ByteSink(1 << 20);
  private long records;
  private long skipped;

  Exporter(Kv kv, ScanRequest request, Progress progress) {
    this.kv = kv;
    this.request = request;
    this.progress = progress;
  }

  String summary(String destination) {
    return "exported " + Units.count(records, "record") + destination + skippedText(skipped);
  }

  /** The number of keys that were skipped because they are places in the queues of locks. */
  long skipped() {
    return skipped;
  }

  /** The suffix of a summary; empty when nothing was skipped. */
  static String skippedText(long skipped) {
    return skipped == 0
        ? ""
        : ", skipped " + Units.count(skipped, "key") + " of leases, locks and elections";
  }

  /** Exports to a stream; stops early if its reader has closed it. */
  void toStream(PrintStream out) throws IOException {
    String token = null;
    do {
      token = page(token, out);
    } while (token != null && !out.checkError());
    progress.clear();
  }

  /** Exports to a partial file, which is renamed when it is complete. */
  void toFile(Path file, StateFile<ExportState> state, boolean restart) throws IOException {
    Path partial = file.resolveSibling(file.getFileName() + ".partial");
    Optional<ExportState> kept = restart ? Optional.empty() : resumable(partial, state);
    if (kept.isEmpty()) {
      // The old checkpoint does not describe the partial file that this run writes.
      state.delete();
      WholeFile.begin(partial);
    }
    try (FileChannel channel = FileChannel.open(partial, StandardOpenOption.WRITE);
        OutputStream out = Channels.newOutputStream(channel)) {
      String token = resume(channel, kept);
      long savedAt = System.nanoTime();
      do {
        token = pageOrExplain(token, out);
        if (token != null && System.nanoTime() - savedAt > SAVE_EVERY_NANOS) {
          // Sync the data before saving the checkpoint that refers to it.
          channel.force(false);
          state.save(
              new ExportState(
                  state.owner(), state.dataId(), token, channel.position(), records, skipped));
          savedAt = System.nanoTime();
        }
      } while (token != null);
      channel.force(true);
    }
    progress.clear();
    WholeFile.complete(partial, file);
    state.delete();
  }

  private Optional<ExportState> resumable(Path partial, StateFile<ExportState> file)
      throws IOException {
    Optional<ExportState> kept = Files.exists(partial) ? file.load() : Optional.empty();
    if (kept.isEmpty() || Files.size(partial) < kept.get().bytes()) {
      return Optional.empty();
    }
    if (!Objects.equals(kept.get().dataId(), file.dataId())) {
      progress.say(
          "starting over: the progress was saved with another version, so its source can't be verified");
      return Optional.empty();
    }
    return kept;
  }

  private @Nullable String resume(FileChannel channel, Optional<ExportState> kept)
      throws IOException {
    if (kept.isEmpty()) {
      return null;
    }
    ExportState state = kept.get();
    channel.truncate(state.bytes());
    channel.position(state.bytes());
    records = state.records();
    skipped = state.skipped();
    progress.say("continuing after " + records + " records");
    return state.pageToken();
  }

  private @Nullable String pageOrExplain(@Nullable String token, OutputStream out)
      throws IOException {
    try {
      return page(token, out);
    } catch (QuorateException e) {
      boolean gone =
          e.code() == ErrorCode.REVISION_COMPACTED || e.code() == ErrorCode.PAGE_TOKEN_INVALID;
      if (token != null && gone) {
        throw new CliException(
            ExitCode.ERROR,
            "the revision of this export has been compacted ("
                + e.detail()
                + "); start over with --restart",
            e);
      }
      throw e;
    }
  }

  /** Writes a page; returns the token of the next. */
  private @Nullable String page(@Nullable String token, OutputStream out) throws IOException {
    Page page = kv.page(request, PAGE_ROWS, token);
    long nowMs = System.currentTimeMillis();
    lines.clear();
    for (KeyValue item : page.items()) {
      if (item.end().leaseId() != 0 && QueueName.isPlace(item.key())) {
        skipped++;
        continue;
      }
      records++;
      lines.write(KEY);
      JsonBytes.write(lines, item.key());
      lines.write(VALUE);
      JsonBytes.write(lines, item.requireValue());
      if (item.end().hasTtl()) {
        lines.write(EXPIRES_IN);
        lines.write(Long.toString(item.end().expiresInMs()).getBytes(StandardCharsets.US_ASCII));
        lines.write(EXPIRES_AT);
        lines.write(Timestamps.ascii(nowMs + item.end().expiresInMs()));
        lines.write('"');
      }
      if (item.end().leaseId() != 0) {
        lines.write(
            (",\"lease\":\"" + item.end().leaseId() + '"').getBytes(StandardCharsets.US_ASCII));
      }
      lines.write('}');
      lines.write('\n');
    }
    lines.writeTo(out);
    progress.update(records, 0);
    return page.nextPageToken();
  }
}
