package io.quorate.storage.control.controller;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.quorate.storage.platform.file.DurableFiles;
import io.quorate.storage.platform.file.UncheckedIo;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The file {@code recovering} in a replica's directory: the replica may have made itself the only
 * member of its group, and has not raised its revision yet. Its one line has the format, 1, and the
 * last revision that the old quorum is known to have committed. Blocks.
 */
public record RecoveryMarker(Path home) {
  private static final Logger LOG = LoggerFactory.getLogger(RecoveryMarker.class);
  private static final Pattern LINE = Pattern.compile("1 ([0-9]{1,18})\n");

  public boolean exists() {
    return Files.exists(file());
  }

  public void write(long certainRevision) {
    byte[] line = ("1 " + certainRevision + "\n").getBytes(ISO_8859_1);
    UncheckedIo.run(
        file() + " can't be written", () -> DurableFiles.replace(file(), ByteBuffer.wrap(line)));
  }

  /** The revision in the file; 0, which is always safe, if the file is damaged. */
  long certainRevision() {
    String text =
        UncheckedIo.get(file() + " can't be read", () -> Files.readString(file(), ISO_8859_1));
    Matcher line = LINE.matcher(text);
    if (line.matches()) {
      return Long.parseLong(line.group(1));
    }
    LOG.warn("{} is damaged, so all keys of the group get new revisions", file());
    return 0;
  }

  void delete() {
    try {
      if (Files.deleteIfExists(file())) {
        DurableFiles.syncDirectory(home);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(file() + " can't be deleted", e);
    }
  }

  private Path file() {
    return home.resolve("recovering");
  }
}
