package io.quorate.storage.platform.identity;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.storage.platform.file.DurableFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The file {@code store-location} of a data directory whose stores are elsewhere. It has one line:
 * {@code quorate-stores 1 <absolute path>}. Blocks; changes are durable.
 */
record StoreLocationFile(Path dataDirectory) {
  private static final Logger LOG = LoggerFactory.getLogger(StoreLocationFile.class);
  private static final String HEADER = "quorate-stores 1 ";
  private static final Pattern CONTENT = Pattern.compile(HEADER + "(/.+)\n");

  /** Where the last start put the stores; empty if the file is missing or damaged. */
  Optional<Path> read() throws IOException {
    if (!Files.exists(file())) {
      return Optional.empty();
    }
    Matcher line = CONTENT.matcher(new String(Files.readAllBytes(file()), UTF_8));
    try {
      if (line.matches()) {
        return Optional.of(Path.of(line.group(1)));
      }
    } catch (InvalidPathException e) {
      LOG.debug("invalid path in {}", file(), e);
    }
    LOG.warn(
        "{} is damaged; if node.store_dir has changed, delete the stores in the former one",
        file());
    return Optional.empty();
  }

  void write(Path root) throws IOException {
    byte[] content = (HEADER + root + "\n").getBytes(UTF_8);
    try {
      DurableFiles.replace(file(), ByteBuffer.wrap(content));
    } catch (IOException e) {
      if (!Files.exists(file()) || Files.size(file()) != content.length) {
        throw e;
      }
      LOG.warn("{} can't be replaced, overwriting it error={}", file(), e.toString());
      overwrite(content);
    }
  }

  /** Needs no free space, so a full disk allows a restart. A torn write only causes a rebuild. */
  private void overwrite(byte[] content) throws IOException {
    Files.write(file(), content, StandardOpenOption.WRITE, StandardOpenOption.SYNC);
    DurableFiles.syncDirectory(dataDirectory);
  }

  void delete() throws IOException {
    if (Files.deleteIfExists(file())) {
      DurableFiles.syncDirectory(dataDirectory);
    }
  }

  private Path file() {
    return dataDirectory.resolve("store-location");
  }
}
