package io.quorate.storage.data.raft.log.legacy;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.storage.data.raft.log.GroupLog;
import io.quorate.storage.data.raft.log.LogChange;
import io.quorate.storage.data.raft.log.LogReplay;
import io.quorate.storage.data.raft.log.NodeLog;
import io.quorate.storage.data.raft.log.SharedLog;
import io.quorate.storage.data.raft.log.Vote;
import io.quorate.storage.data.raft.log.WalFormat;
import io.quorate.storage.data.raft.log.WalPool;
import io.quorate.storage.platform.file.DurableFiles;
import io.quorate.storage.platform.file.UncheckedIo;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import org.rocksdb.NativeLibraryLoader;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Status;
import org.rocksdb.WALRecoveryMode;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Migrates the RocksDB log of earlier releases at the first start. An interrupted migration starts
 * over at the next start; the old files are deleted once it is complete.
 *
 * <pre>
 *   'E' group:u32 index:u64    an entry, as the Raft engine serialized it
 *   'C' group:u32 index:u64    a copy of a configuration entry
 *   'F' group:u32              index of the first entry kept: u64
 *   'V' group:u32              term:u64, node voted for (UTF-8, empty for none)
 *   'G' group id               the group's number: u32
 *   'W'                        incarnation:u64 sequence:u64 of the last record of the write-ahead
 *                              log (directory {@code wal}) that the database has
 * </pre>
 */
public record RocksDbImport(RocksDB db, NodeLog log) {
  private static final Logger LOG = LoggerFactory.getLogger(RocksDbImport.class);
  private static final int WAL_VERSION = 1;
  private static final int BATCH_BYTES = 512 << 10;

  /** As {@link SharedLog#open}, after converting the database, which usually does not exist. */
  public static SharedLog open(Path directory) {
    UncheckedIo.run(
        "the shared log in " + directory + " does not open",
        () -> run(directory.resolve(SharedLog.OLD_LOG), directory.resolve(SharedLog.SEGMENTS)));
    return SharedLog.open(directory);
  }

  private static void run(Path old, Path segments) throws IOException {
    if (!Files.exists(old)) {
      return;
    }
    if (!Files.exists(segments)) {
      Path copy = segments.resolveSibling("segments.new");
      DurableFiles.deleteTree(copy);
      LOG.info("the log in {} is converted to the present format", old);
      loadLibrary(old);
      try (Options options =
              new Options()
                  .setParanoidChecks(true)
                  .setWalRecoveryMode(WALRecoveryMode.PointInTimeRecovery);
          RocksDB db = RocksDB.open(options, old.toString());
          NodeLog log = NodeLog.open(copy)) {
        RocksDbImport run = new RocksDbImport(db, log);
        run.replay(old.resolve("wal"));
        run.copyGroups();
      } catch (RocksDBException e) {
        if (!isDamage(e)) {
          throw new IOException("RocksDB: " + e.getMessage(), e);
        }
        Path aside = old.resolveSibling(SharedLog.OLD_LOG + SharedLog.DAMAGED);
        LOG.error("the log in {} does not open, and is kept as {}", old, aside, e);
        DurableFiles.deleteTree(aside);
        DurableFiles.deleteTree(copy);
        Files.move(old, aside);
        return;
      }
      Files.move(copy, segments, StandardCopyOption.ATOMIC_MOVE);
      DurableFiles.syncDirectory(segments.resolveSibling(""));
    }
    DurableFiles.deleteTree(old);
  }

  /** The packages have the native library only for the supported platforms. */
  private static void loadLibrary(Path old) throws IOException {
    try {
      // Named explicitly: newer JDKs ignore a change of this property after their start.
      NativeLibraryLoader.getInstance().loadLibrary(System.getProperty("java.io.tmpdir"));
      RocksDB.loadLibrary();
    } catch (RuntimeException | UnsatisfiedLinkError e) {
      throw new IOException(
          ("can't convert the log in %s, which an earlier release wrote: RocksDB's native library"
                  + " does not load on %s %s (%s). The packages have it for Linux with glibc on"
                  + " x86-64 and aarch64. On another platform, start this node once with ./quorate"
                  + " from a source checkout. The log is unchanged.")
              .formatted(
                  old,
                  System.getProperty("os.name"),
                  System.getProperty("os.arch"),
                  e.getMessage()),
          e);
    }
  }

  private static boolean isDamage(RocksDBException e) {
    Status status = e.getStatus();
    if (status == null || status.getCode() != Status.Code.IOError) {
      return true;
    }
    String state = String.valueOf(status.getState());
    return status.getSubCode() != Status.SubCode.NoSpace
        && !state.contains("lock")
        && !state.contains("Permission denied")
        && !state.contains("Too many open files");
  }

  /** Replays the old write-ahead log into the database, up to the first bad record. */
  private void replay(Path wal) throws IOException, RocksDBException {
    byte[] stored = db.get(new byte[] {'W'});
    if (stored == null || !Files.exists(wal)) {
      return;
    }
    long incarnation = ByteBuffer.wrap(stored).getLong(0);
    long next = ByteBuffer.wrap(stored).getLong(8) + 1;
    TreeMap<Long, ByteBuffer> segments = new TreeMap<>();
    for (Path file : DurableFiles.list(wal).stream().filter(WalPool::owns).toList()) {
      ByteBuffer segment = LogReplay.read(file, Integer.MAX_VALUE, true);
      WalFormat.Header header = WalFormat.header(segment);
      if (header != null
          && header.version() == WAL_VERSION
          && header.incarnation() == incarnation) {
        segments.put(header.number(), segment);
      }
    }
    try (WriteOptions options = new WriteOptions().setDisableWAL(true)) {
      for (ByteBuffer segment : segments.values()) {
        WalFormat.Entry record = WalFormat.record(segment, WalFormat.HEADER_BYTES, incarnation);
        while (record != null && record.sequence() <= next) {
          if (record.sequence() == next) {
            try (WriteBatch batch = new WriteBatch(record.payload(segment))) {
              db.write(options, batch);
            }
            next++;
          }
          record = WalFormat.record(segment, record.end(), incarnation);
        }
      }
    }
  }

  /** A damaged group is not imported; the watermarks still record that it existed. */
  private void copyGroups() throws IOException, RocksDBException {
    List<Integer> numbers = new ArrayList<>();
    scan(
        new byte[] {'G'},
        (key, value) -> {
          int number = ByteBuffer.wrap(value).getInt();
          numbers.add(number);
          log.write(LogChange.create(number, new String(key, 1, key.length - 1, UTF_8)));
        });
    for (int number : numbers) {
      try {
        copyGroup(number);
      } catch (RocksDBException e) {
        if (!isDamage(e)) {
          throw e;
        }
        LOG.error("the log of group {} can't be read", number, e);
        log.write(LogChange.destroy(number));
      }
    }
  }

  private void copyGroup(int number) throws IOException, RocksDBException {
    byte[] first = db.get(key('F', number));
    if (first != null) {
      log.write(LogChange.to(LogChange.RESET, number, ByteBuffer.wrap(first).getLong()));
    }
    byte[] vote = db.get(key('V', number));
    if (vote != null) {
      String peer = new String(vote, 8, vote.length - 8, UTF_8);
      log.write(LogChange.vote(number, new Vote(ByteBuffer.wrap(vote).getLong(), peer)));
    }
    Set<Long> configurations = new HashSet<>();
    scan(key('C', number), (key, value) -> configurations.add(index(key)));
    Entries entries = new Entries(number, first == null ? 1 : ByteBuffer.wrap(first).getLong());
    scan(
        key('E', number),
        (key, value) -> entries.add(index(key), value, configurations.contains(index(key))));
    entries.write();
  }

  /** Buffers consecutive entries until they fill a write. */
  private final class Entries {
    private final int number;
    private final List<GroupLog.Entry> waiting = new ArrayList<>();
    private long next;
    private int bytes;

    Entries(int number, long first) {
      this.number = number;
      this.next = first;
    }

    /** Entries after a gap are skipped; the watermark check detects the loss. */
    void add(long index, byte[] entry, boolean isConfiguration) throws IOException {
      if (index != next) {
        return;
      }
      next++;
      waiting.add(new GroupLog.Entry(entry, isConfiguration));
      bytes += entry.length;
      if (bytes > BATCH_BYTES) {
        write();
      }
    }

    void write() throws IOException {
      if (!waiting.isEmpty()) {
        log.write(LogChange.append(number, next - waiting.size(), waiting));
        waiting.clear();
        bytes = 0;
      }
    }
  }

  private static byte[] key(char kind, int group) {
    return ByteBuffer.allocate(5).put((byte) kind).putInt(group).array();
  }

  private static long index(byte[] key) {
    return ByteBuffer.wrap(key).getLong(5);
  }

  private interface Visitor {
    void visit(byte[] key, byte[] value) throws IOException;
  }

  private void scan(byte[] prefix, Visitor visitor) throws IOException, RocksDBException {
    try (RocksIterator it = db.newIterator()) {
      for (it.seek(prefix); it.isValid(); it.next()) {
        byte[] key = it.key();
        if (key.length < prefix.length
            || !Arrays.equals(key, 0, prefix.length, prefix, 0, prefix.length)) {
          break;
        }
        visitor.visit(key, it.value());
      }
      it.status();
    }
  }
}
