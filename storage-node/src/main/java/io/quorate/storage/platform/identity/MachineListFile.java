package io.quorate.storage.platform.identity;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.quorate.internal.v1.CatalogView;
import io.quorate.runtime.admission.MachineList;
import io.quorate.storage.platform.file.DurableFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.zip.CRC32C;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the list of machines across restarts, so that a node rejects a removed machine before it
 * has a catalog. The file {@code machines} has the line {@code quorate-machines 1}, a CRC-32C, and
 * the list's content. A node also runs without the file, as it must on a full disk. For one thread,
 * which it blocks for a sync.
 */
public final class MachineListFile {
  private static final Logger LOG = LoggerFactory.getLogger(MachineListFile.class);
  private static final byte[] HEADER = "quorate-machines 1\n".getBytes(US_ASCII);

  private final Path file;
  private CatalogView saved = CatalogView.getDefaultInstance();
  private boolean hasFailed;

  public MachineListFile(Path directory) {
    this.file = directory.resolve("machines");
  }

  public MachineList read() {
    if (Files.exists(file)) {
      try {
        saved = decode(Files.readAllBytes(file));
      } catch (IOException e) {
        LOG.error(
            "list of machines not read, admitting by certificates until the catalog is loaded file={} error={}",
            file,
            e.toString());
      }
    }
    return new MachineList(saved);
  }

  private static CatalogView decode(byte[] bytes) throws IOException {
    byte[] content =
        Arrays.copyOfRange(
            bytes, Math.min(HEADER.length + Integer.BYTES, bytes.length), bytes.length);
    if (!Arrays.equals(bytes, encode(content))) {
      throw new IOException("it is damaged, or of a later version");
    }
    return CatalogView.parseFrom(content);
  }

  private static byte[] encode(byte[] content) {
    CRC32C checksum = new CRC32C();
    checksum.update(content);
    return ByteBuffer.allocate(HEADER.length + Integer.BYTES + content.length)
        .put(HEADER)
        .putInt((int) checksum.getValue())
        .put(content)
        .array();
  }

  public void saveIfChanged(MachineList list) {
    if (list.content().equals(saved)) {
      return;
    }
    try {
      DurableFiles.replace(file, ByteBuffer.wrap(encode(list.content().toByteArray())));
      saved = list.content();
      hasFailed = false;
    } catch (IOException e) {
      if (!hasFailed) {
        LOG.warn("list of machines not saved, retrying file={} error={}", file, e.toString());
      }
      hasFailed = true;
    }
  }
}
