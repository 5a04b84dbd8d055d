package io.quorate.storage.data.apply.saving;

import io.quorate.proto.bytes.ByteReader;
import io.quorate.proto.bytes.ByteWriter;
import io.quorate.proto.bytes.MalformedException;
import io.quorate.proto.key.XxHash64;
import io.quorate.storage.data.apply.state.Usage;
import io.quorate.storage.data.mvcc.Position;
import io.quorate.storage.platform.file.DurableFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Saves the tenants' usage at a clean shutdown, so that the next start need not scan the store.
 *
 * <pre>
 *   i64 magic with the format version | i64 appliedIndex | i64 revision | i64 checksum
 *   varint tenants | per tenant: i32 tenant, varint keys, varint bytes, varint keptBytes
 *   i64 XXH64 of all this
 * </pre>
 *
 * Equal positions mean equal states, so the file is only a cache: it is never removed, and it is
 * ignored unless it is intact and matches the opened position. Methods block.
 */
public final class UsageFile {
  private static final Logger LOG = LoggerFactory.getLogger(UsageFile.class);
  private static final String NAME = "usage";

  /** "QUSAGE" and the version of the format. */
  private static final long MAGIC = 0x5155_5341_4745_0002L;

  private static final long MAGIC_WITHOUT_KEPT_BYTES = 0x5155_5341_4745_0001L;

  private static final int HASH_BYTES = 8;
  private static final int LEAST_TENANT_BYTES = 7;

  private final Path file;

  /**
   * Locates the usage file of a replica.
   *
   * @param directory the directory that holds the replica's stores
   */
  public UsageFile(Path directory) {
    this.file = directory.resolve(NAME);
  }

  void write(Position position, SortedMap<Integer, Usage> usages) {
    try {
      DurableFiles.replace(file, ByteBuffer.wrap(bytes(position, usages)));
    } catch (IOException e) {
      // For example a full disk. The next start then scans the store.
      LOG.warn("{} was not written", file, e);
    }
  }

  /** The usage saved for that position; empty when the file is missing, invalid or stale. */
  Optional<Map<Integer, Usage>> read(Position position) {
    if (!Files.exists(file)) {
      return Optional.empty();
    }
    try {
      return parse(Files.readAllBytes(file), position);
    } catch (IOException | MalformedException e) {
      LOG.warn("{} can't be read, so keys are counted: {}", file, e.getMessage());
      return Optional.empty();
    }
  }

  public static byte[] bytes(Position position, SortedMap<Integer, Usage> usages) {
    ByteWriter out = new ByteWriter(64 + 16 * usages.size());
    out.i64(MAGIC).i64(position.appliedIndex()).i64(position.revision()).i64(position.checksum());
    out.varint(usages.size());
    usages.forEach(
        (tenantId, usage) ->
            out.i32(tenantId).varint(usage.keys()).varint(usage.bytes()).varint(usage.keptBytes()));
    return out.i64(XxHash64.hash(out.array(), 0, out.size())).toByteArray();
  }

  public static Optional<Map<Integer, Usage>> parse(byte[] bytes, Position position) {
    int hashed = bytes.length - HASH_BYTES;
    if (hashed < 0
        || new ByteReader(bytes, hashed, HASH_BYTES).i64() != XxHash64.hash(bytes, 0, hashed)) {
      throw new MalformedException("it fails its checksum");
    }
    ByteReader in = new ByteReader(bytes, 0, hashed);
    long magic = in.i64();
    if (magic == MAGIC_WITHOUT_KEPT_BYTES) {
      return Optional.empty();
    } else if (magic != MAGIC) {
      throw new MalformedException("it is of another format");
    }
    long[] of = {in.i64(), in.i64(), in.i64()};
    Map<Integer, Usage> usages = new TreeMap<>();
    int count = in.boundedVarint("tenants", in.remaining() / LEAST_TENANT_BYTES);
    for (int i = 0; i < count; i++) {
      usages.put(in.i32(), new Usage(in.varint(), in.varint(), in.varint()));
    }
    in.end();
    long[] wanted = {position.appliedIndex(), position.revision(), position.checksum()};
    return Arrays.equals(of, wanted) ? Optional.of(usages) : Optional.empty();
  }
}
