package io.quorate.storage.background.erase;

import io.quorate.proto.bytes.ByteReader;
import io.quorate.proto.bytes.ByteWriter;
import io.quorate.proto.bytes.MalformedException;
import io.quorate.proto.key.XxHash64;
import io.quorate.storage.platform.file.DurableFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The {@link ErasureProgress} of a node's replicas, and its file. If the file is missing or
 * damaged, the waits begin again and the last passes are repeated. Thread-safe.
 *
 * <pre>
 * file = xxh64(body):i64 body
 * body = format:u8=1 (group:string progress)*
 * </pre>
 */
final class ErasureLedger {
  /** Stands for the entries of deleted replicas in the shared log. Each deletion is a round. */
  static final String FORMER_REPLICAS = "";

  private static final Logger LOG = LoggerFactory.getLogger(ErasureLedger.class);
  private static final int FORMAT = 1;

  private final Path file;
  private final Map<String, ErasureProgress> groups = new ConcurrentHashMap<>();

  // Guarded by this.
  private Map<String, ErasureProgress> saved = Map.of();

  ErasureLedger(Path file) {
    this.file = file;
    try {
      if (Files.exists(file)) {
        saved = decode(Files.readAllBytes(file));
      }
    } catch (IOException | MalformedException e) {
      LOG.warn("erasure progress unreadable, starting again file={}", file, e);
    }
    groups.putAll(saved);
    if (saved.isEmpty()) {
      addFormerReplica();
    }
  }

  private static Map<String, ErasureProgress> decode(byte[] bytes) {
    ByteReader in = new ByteReader(bytes);
    if (in.i64() != XxHash64.hash(bytes, Long.BYTES, in.remaining()) || in.u8() != FORMAT) {
      throw new MalformedException("bad checksum or unknown format");
    }
    Map<String, ErasureProgress> read = new HashMap<>();
    while (in.remaining() > 0) {
      read.put(in.string("group", in.remaining()), ErasureProgress.read(in));
    }
    return read;
  }

  Map<String, ErasureProgress> all() {
    return Map.copyOf(groups);
  }

  ErasureProgress of(String groupId) {
    return groups.getOrDefault(groupId, ErasureProgress.NONE);
  }

  void update(String groupId, UnaryOperator<ErasureProgress> change) {
    groups.compute(
        groupId, (id, known) -> change.apply(known == null ? ErasureProgress.NONE : known));
  }

  void advance(long elapsedMs) {
    groups.replaceAll((id, progress) -> progress.after(elapsedMs));
  }

  void replicaDeleted(String groupId) {
    groups.remove(groupId);
    addFormerReplica();
  }

  private void addFormerReplica() {
    update(FORMER_REPLICAS, log -> log.seeing(log.round() + 1, false, false));
  }

  /** Writes the file if it is outdated; blocks. After a failure, the next call tries again. */
  synchronized void save() {
    Map<String, ErasureProgress> now = all();
    if (now.equals(saved)) {
      return;
    }
    ByteWriter out = new ByteWriter(256).u8(FORMAT);
    now.forEach((groupId, progress) -> progress.write(out.string(groupId)));
    byte[] body = out.toByteArray();
    try {
      DurableFiles.replace(
          file,
          ByteBuffer.allocate(Long.BYTES + body.length)
              .putLong(XxHash64.hash(body))
              .put(body)
              .flip());
      saved = now;
    } catch (IOException e) {
      LOG.warn("erasure progress not saved file={} error={}", file, e.toString());
    }
  }
}
