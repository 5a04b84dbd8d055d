package io.quorate.storage.platform.identity;

import static java.nio.charset.StandardCharsets.US_ASCII;

import com.google.protobuf.Message;
import com.google.protobuf.Parser;
import io.quorate.storage.platform.file.DurableFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.function.Supplier;
import java.util.zip.CRC32C;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A file with the line {@code quorate-<name> 1}, a CRC-32C, and one protobuf message. A node also
 * runs without such a file, as it must on a full disk. Thread-safe; blocks for a sync.
 */
public final class MessageFile<T extends Message> {
  private static final Logger LOG = LoggerFactory.getLogger(MessageFile.class);

  private final Path file;
  private final byte[] header;
  private final Parser<T> parser;
  private T saved;
  private boolean hasFailed;

  /** A missing file stands for {@code empty}. */
  public MessageFile(Path file, T empty, Parser<T> parser) {
    this.file = file;
    this.header = ("quorate-" + file.getFileName() + " 1\n").getBytes(US_ASCII);
    this.parser = parser;
    this.saved = empty;
  }

  public synchronized T read() {
    if (Files.exists(file)) {
      try {
        saved = decode(Files.readAllBytes(file));
      } catch (IOException e) {
        LOG.error("file not read, starting without it file={} error={}", file, e.toString());
      }
    }
    return saved;
  }

  private T decode(byte[] bytes) throws IOException {
    byte[] content =
        Arrays.copyOfRange(
            bytes, Math.min(header.length + Integer.BYTES, bytes.length), bytes.length);
    if (!Arrays.equals(bytes, encode(content))) {
      throw new IOException("it is damaged, or of a later version");
    }
    return parser.parseFrom(content);
  }

  private byte[] encode(byte[] content) {
    CRC32C checksum = new CRC32C();
    checksum.update(content);
    return ByteBuffer.allocate(header.length + Integer.BYTES + content.length)
        .put(header)
        .putInt((int) checksum.getValue())
        .put(content)
        .array();
  }

  /** Reads the state under the lock, so that a slow thread can't save an older one. */
  public synchronized void saveIfChanged(Supplier<T> current) {
    T message = current.get();
    if (message.equals(saved)) {
      return;
    }
    try {
      DurableFiles.replace(file, ByteBuffer.wrap(encode(message.toByteArray())));
      saved = message;
      hasFailed = false;
    } catch (IOException e) {
      if (!hasFailed) {
        LOG.warn("file not saved, retrying file={} error={}", file, e.toString());
      }
      hasFailed = true;
    }
  }
}
