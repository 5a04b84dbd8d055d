package io.quorate.storage.data.raft.log;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.storage.data.raft.log.WatermarkRecord.State;
import io.quorate.storage.data.raft.log.legacy.RocksDbImport;
import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.lang.reflect.Method;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;

/**
 * A directory as releases with RocksDB left it: some of it in the database, the rest in its log.
 */
class RocksDbImportTest {
  private static final long INCARNATION = 3;

  @TempDir Path directory;

  @BeforeEach
  void writeOldLog() throws IOException, RocksDBException {
    try (Watermarks watermarks = Watermarks.open(directory.resolve("watermarks"))) {
      for (String group : List.of("g1", "g2")) {
        WatermarkRecord record = watermarks.create(group);
        record.become(State.CREATED);
        record.voted(new Vote(7, "n2"));
        record.appended(group.equals("g1") ? 30 : 5);
      }
    }
    Path old = directory.resolve("rocksdb");
    RocksDB.loadLibrary();
    try (Options options = new Options().setCreateIfMissing(true);
        RocksDB db = RocksDB.open(options, old.toString())) {
      for (int group = 1; group <= 2; group++) {
        db.put(("Gg" + group).getBytes(UTF_8), ByteBuffer.allocate(4).putInt(group).array());
        db.put(
            key('V', group), ByteBuffer.allocate(10).putLong(7).put("n2".getBytes(UTF_8)).array());
      }
      db.put(key('F', 1), ByteBuffer.allocate(8).putLong(11).array());
      for (long index = 11; index <= 20; index++) {
        db.put(key('E', 1, index), entry(index));
      }
      for (long index = 1; index <= 5; index++) {
        db.put(key('E', 2, index), entry(index));
      }
      db.put(key('C', 2, 4), entry(4));
      db.put(new byte[] {'W'}, ByteBuffer.allocate(16).putLong(INCARNATION).putLong(100).array());
    }
    writeWal(Files.createDirectory(old.resolve("wal")));
  }

  /** Entries 19 to 30 of g1, the first two of which the database has. */
  private static void writeWal(Path wal) throws IOException, RocksDBException {
    ByteArrayOutputStream file = new ByteArrayOutputStream();
    ByteBuffer header = ByteBuffer.wrap(WalFormat.header(INCARNATION, 1, 99)).putInt(12, 1);
    CRC32C crc = new CRC32C();
    crc.update(header.array(), 12, WalFormat.HEADER_BYTES - 12);
    file.writeBytes(header.putInt(8, (int) crc.getValue()).array());
    for (long index = 19; index <= 30; index++) {
      try (WriteBatch batch = new WriteBatch()) {
        batch.put(key('E', 1, index), entry(index));
        LogChange payload = new LogChange(batch.data(), List.of());
        file.writeBytes(WalFormat.recordHeader(INCARNATION, 80 + index, payload));
        file.writeBytes(payload.head());
        int end = payload.bytes() + WalFormat.RECORD_HEADER_BYTES;
        file.writeBytes(new byte[(int) WalFormat.recordBytes(payload.bytes()) - end]);
      }
    }
    Files.write(wal.resolve("000000000001.wal"), file.toByteArray());
  }

  private static byte[] key(char kind, int group) {
    return ByteBuffer.allocate(5).put((byte) kind).putInt(group).array();
  }

  private static byte[] key(char kind, int group, long index) {
    return ByteBuffer.allocate(13).put((byte) kind).putInt(group).putLong(index).array();
  }

  private static byte[] entry(long index) {
    return ("entry " + index).getBytes(UTF_8);
  }

  private void assertTakenOver() {
    for (int start = 0; start < 2; start++) {
      try (SharedLog shared = RocksDbImport.open(directory)) {
        assertThat(shared.damages()).isEmpty();
        GroupLog first = shared.openGroup("g1");
        assertThat(first.firstIndex()).isEqualTo(11);
        assertThat(first.lastIndex()).isEqualTo(30);
        for (long index = 11; index <= 30; index++) {
          assertThat(first.get(index)).isEqualTo(entry(index));
        }
        GroupLog second = shared.openGroup("g2");
        assertThat(second.vote()).isEqualTo(new Vote(7, "n2"));
        List<byte[]> configurations = new ArrayList<>();
        second.configurations().forEach(index -> configurations.add(second.get(index)));
        assertThat(configurations).containsExactly(entry(4));
      }
      assertThat(directory.resolve("rocksdb")).doesNotExist();
    }
  }

  @Test
  void allIsTakenOver() {
    assertTakenOver();
  }

  @Test
  void aPlatformWithoutTheNativeLibraryGetsAdviceAndKeepsItsLog() throws Exception {
    List<URL> classPath = new ArrayList<>();
    for (String entry : System.getProperty("java.class.path").split(File.pathSeparator, 0)) {
      classPath.add(Path.of(entry).toUri().toURL());
    }
    try (URLClassLoader withoutLibrary =
        new URLClassLoader(classPath.toArray(URL[]::new), ClassLoader.getPlatformClassLoader()) {
          @Override
          public URL getResource(String name) {
            return name.startsWith("librocksdbjni") ? null : super.getResource(name);
          }
        }) {
      Method open =
          withoutLibrary.loadClass(RocksDbImport.class.getName()).getMethod("open", Path.class);

      assertThatThrownBy(() -> open.invoke(null, directory))
          .hasStackTraceContaining("The packages have it for Linux with glibc");
    }
    assertTakenOver();
  }

  /** The release named files with the digits of its locale. */
  @Test
  void aWriteAheadLogNamedInArabicDigitsIsTakenOver() throws IOException {
    Path file = directory.resolve("rocksdb").resolve("wal").resolve("000000000001.wal");
    // By a URI, since the JVM's encoding of file names may not have these digits.
    Files.move(file, Path.of(file.toUri().resolve("%D9%A0".repeat(11) + "%D9%A1.wal")));

    assertTakenOver();
  }

  @Test
  void aCopyThatWasCutOffBeginsAnew() throws IOException {
    Path half = Files.createDirectory(directory.resolve("segments.new"));
    try (NodeLog log = NodeLog.open(half)) {
      log.write(LogChange.create(1, "g2"));
    }
    assertTakenOver();
  }

  @Test
  void aLogThatIsNotConvertedDoesNotOpen() {
    assertThatThrownBy(() -> SharedLog.open(directory)).hasMessageContaining("not converted yet");
    assertTakenOver();
  }

  @Test
  void aDamagedDatabaseIsKeptAndItsGroupsAreMissed() throws IOException {
    Files.delete(directory.resolve("rocksdb").resolve("CURRENT"));
    for (int start = 0; start < 2; start++) {
      try (SharedLog shared = RocksDbImport.open(directory)) {
        assertThat(shared.damages())
            .extracting(LogDamage::kind)
            .containsExactly(LogDamage.Kind.LOG_MISSING, LogDamage.Kind.LOG_MISSING);
      }
      assertThat(directory.resolve("rocksdb.damaged")).isDirectory();
    }
  }

  @Test
  void aDamagedWriteAheadLogIsMissed() throws IOException {
    Path wal = directory.resolve("rocksdb").resolve("wal").resolve("000000000001.wal");
    try (RandomAccessFile file = new RandomAccessFile(wal.toFile(), "rw")) {
      file.setLength(file.length() - 20);
    }
    try (SharedLog shared = RocksDbImport.open(directory)) {
      assertThatThrownBy(() -> shared.openGroup("g1")).hasMessageContaining("LOG_TRUNCATED");
      assertThat(shared.openGroup("g2").lastIndex()).isEqualTo(5);
    }
  }
}
