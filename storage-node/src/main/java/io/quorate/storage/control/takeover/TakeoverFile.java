package io.quorate.storage.control.takeover;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.internal.v1.Takeover;
import io.quorate.storage.platform.file.DurableFiles;
import io.quorate.storage.platform.identity.IdentityException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The file {@code takeover} in the data directory, which keeps a node stopped if it restarts
 * without the store and the catalog. It exists only while the node is stopped, with a line for each
 * takeover: {@code quorate-takeover 1 <cluster> <successor> <Unix milliseconds> <key id>}.
 * Thread-safe; blocks.
 */
final class TakeoverFile {
  private static final Pattern LINE =
      Pattern.compile("quorate-takeover 1 (\\S+) (\\S+) (\\d{1,18}) (\\S+)");

  private final Path directory;
  private final Path file;
  private List<Takeover> saved = List.of();

  TakeoverFile(Path directory) {
    this.directory = directory;
    this.file = directory.resolve("takeover");
  }

  synchronized List<Takeover> read() {
    List<Takeover> takeovers = new ArrayList<>();
    try {
      if (Files.exists(file)) {
        for (String line : Files.readString(file).strip().split("\n", -1)) {
          takeovers.add(parse(line));
        }
      }
    } catch (IOException e) {
      throw new IdentityException(
          "%s can't be used: %s. A rebuild has replaced this node's cluster; to start the node anyway, delete the file"
              .formatted(file, e.getMessage()),
          e);
    }
    saved = List.copyOf(takeovers);
    return saved;
  }

  private static Takeover parse(String text) throws IOException {
    Matcher line = LINE.matcher(text);
    if (!line.matches()) {
      throw new IOException("it is damaged");
    }
    return Takeover.newBuilder()
        .setClusterId(line.group(1))
        .setSuccessorId(line.group(2))
        .setAtMs(Long.parseLong(line.group(3)))
        .setKeyId(line.group(4))
        .build();
  }

  /** Reads the state under the lock, so that a slow thread can't save an older one. */
  synchronized void saveIfChanged(Supplier<List<Takeover>> current) {
    List<Takeover> takeovers = current.get();
    if (takeovers.equals(saved)) {
      return;
    }
    try {
      if (takeovers.isEmpty()) {
        Files.deleteIfExists(file);
        DurableFiles.syncDirectory(directory);
      } else {
        String text = takeovers.stream().map(TakeoverFile::format).collect(Collectors.joining());
        DurableFiles.replace(file, ByteBuffer.wrap(text.getBytes(UTF_8)));
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    saved = takeovers;
  }

  private static String format(Takeover one) {
    return "quorate-takeover 1 %s %s %s %s\n"
        .formatted(one.getClusterId(), one.getSuccessorId(), one.getAtMs(), one.getKeyId());
  }
}
