package io.quorate.storage.platform.identity;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.runtime.clock.ClusterClock;
import io.quorate.storage.platform.file.DurableFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the cluster time across restarts. The file {@code clock} has a line for each possible time:
 * {@code quorate-clock 1 <Unix milliseconds> <milliseconds for which it stays possible>}. A node
 * also runs without the file, as it must on a full disk. For one thread, which it blocks for a
 * sync.
 */
public final class ClockFile {
  private static final Logger LOG = LoggerFactory.getLogger(ClockFile.class);
  private static final String HEADER = "quorate-clock 1 ";
  private static final Pattern LINE = Pattern.compile(HEADER + "(\\d{1,15}) (\\d{1,15})\n");
  private static final long SAVE_EVERY_MS = TimeUnit.MINUTES.toMillis(10);

  private final Path file;
  private long savedMs;

  public ClockFile(Path directory) {
    this.file = directory.resolve("clock");
  }

  public List<ClusterClock.Saved> read() {
    if (!Files.exists(file)) {
      return List.of();
    }
    try {
      return LINE.matcher(new String(Files.readAllBytes(file), UTF_8))
          .results()
          .map(line ->
              new ClusterClock.Saved(Long.parseLong(line.group(1)), Long.parseLong(line.group(2))))
          .toList();
    } catch (IOException e) {
      LOG.warn("time of the previous run not read file={} error={}", file, e.toString());
      return List.of();
    }
  }

  public void saveIfDue(ClusterClock clock) {
    if (!clock.isSet() || Math.abs(clock.nowMs() - savedMs) < SAVE_EVERY_MS) {
      return;
    }
    savedMs = clock.nowMs();
    String text =
        clock.save().stream()
            .map(time -> HEADER + time.timeMs() + " " + time.leftMs() + "\n")
            .collect(Collectors.joining());
    try {
      DurableFiles.replace(file, ByteBuffer.wrap(text.getBytes(UTF_8)));
    } catch (IOException e) {
      LOG.warn("cluster time not saved, retrying later file={} error={}", file, e.toString());
    }
  }
}
