package io.quorate.storage.data.raft.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.storage.data.raft.log.GroupLog.Entry;
import io.quorate.storage.platform.file.DurableFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What was acknowledged is there, whatever ended the process, and disk space is given back. */
class NodeLogTest {
  private static final int SEGMENT_BYTES = 256 << 10;
  private static final int ROUNDS = Integer.getInteger("test.rounds", 30);

  @TempDir Path root;
  private Path directory;
  private Watermarks watermarks;

  @BeforeEach
  void openWatermarks() throws IOException {
    directory = Files.createDirectory(root.resolve("log"));
    watermarks = Watermarks.open(root.resolve("watermarks"));
  }

  @AfterEach
  void close() {
    watermarks.close();
  }

  private NodeLog open(WalFile.Opener opener) throws IOException {
    return new NodeLog(directory, opener, SEGMENT_BYTES);
  }

  private GroupLog openGroup(NodeLog log, String id) throws IOException {
    WatermarkRecord record = watermarks.find(id);
    if (record == null) {
      record = watermarks.create(id);
      log.write(LogChange.create(log.groups().size() + 1, id));
    }
    GroupIndex group = log.find(id);
    assertThat(new LogAudit(group).damage(record.position())).as("damage").isNull();
    return new GroupLog(log, group, record, damage -> {});
  }

  /**
   * A disk that holds back what is not synced; at a power loss some of it arrives, in any order.
   */
  private static final class Disk implements WalFile.Opener {
    private final Random random;
    private final List<Pending> pending = new ArrayList<>();
    private boolean off;

    private record Pending(WalFile file, byte[] bytes, long position) {
      void arrive() throws IOException {
        file.write(ByteBuffer.wrap(bytes), position);
      }
    }

    Disk(long seed) {
      random = new Random(seed);
    }

    @Override
    public WalFile open(Path path) throws IOException {
      WalFile file = WalFile.open(path);
      return new WalFile() {
        @Override
        public void write(ByteBuffer bytes, long position) throws IOException {
          synchronized (Disk.this) {
            refuseWhenOff();
            byte[] copy = new byte[bytes.remaining()];
            bytes.get(copy);
            pending.add(new Pending(file, copy, position));
          }
        }

        @Override
        public void force() throws IOException {
          synchronized (Disk.this) {
            refuseWhenOff();
            arrive();
          }
        }

        private void arrive() throws IOException {
          for (Pending write : List.copyOf(pending)) {
            if (write.file.equals(file)) {
              write.arrive();
              pending.remove(write);
            }
          }
        }

        @Override
        public void close() throws IOException {
          synchronized (Disk.this) {
            if (!off) {
              arrive();
              file.close();
            }
          }
        }
      };
    }

    private void refuseWhenOff() throws IOException {
      if (off) {
        throw new IOException("the power is off");
      }
    }

    synchronized void loseUnsyncedWrites() throws IOException {
      pending.clear();
      powerOff();
    }

    synchronized void powerOff() throws IOException {
      off = true;
      for (Pending write : pending) {
        // Pages of one write can arrive without those before them.
        for (int from = 0; from < write.bytes.length; from += 4096) {
          if (random.nextBoolean()) {
            int length = Math.min(4096, write.bytes.length - from);
            write.file.write(ByteBuffer.wrap(write.bytes, from, length), write.position + from);
          }
        }
      }
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void whatWasAcknowledgedComesBackAfterEachPowerLossOrStop(boolean powerLoss) throws Exception {
    List<ModelledGroup> groups = new ArrayList<>();
    for (int i = 0; i < 4; i++) {
      groups.add(new ModelledGroup("g" + i, i, 20_000));
    }
    Random random = new Random(7);
    for (int round = 0; round < ROUNDS; round++) {
      Disk disk = new Disk(round);
      NodeLog log = open(powerLoss ? disk : WalFile::open);
      List<Thread> threads = new ArrayList<>();
      for (ModelledGroup group : groups) {
        group.open(openGroup(log, group.id()));
        // The last group is idle most of the time: its entries are copied again and again.
        int steps = group.id().equals("g3") ? round % 10 : 30 + random.nextInt(100);
        threads.add(
            new Thread(() -> {
              for (int step = 0; (powerLoss || step < steps) && group.step(); step++) {}
            }));
      }
      threads.forEach(Thread::start);
      if (powerLoss) {
        Thread.sleep(random.nextInt(60));
        disk.powerOff();
      }
      for (Thread thread : threads) {
        thread.join();
      }
      log.close();
    }
    NodeLog log = open(WalFile::open);
    for (ModelledGroup group : groups) {
      group.open(openGroup(log, group.id()));
    }
    log.close();
  }

  @Test
  void entriesOfAnIdleGroupKeepNoOldFiles() throws Exception {
    try (NodeLog log = open(WalFile::open)) {
      GroupLog idle = openGroup(log, "idle");
      GroupLog busy = openGroup(log, "busy");
      assertThat(idle.append(List.of(new Entry(new byte[] {7}, true)))).isTrue();
      for (int i = 1; i <= 2_000; i++) {
        assertThat(busy.append(List.of(new Entry(new byte[10_000], false)))).isTrue();
        busy.truncatePrefix(busy.lastIndex() - 10);
      }
      io.quorate.storage.Await.until(() -> files() <= 8);
      assertThat(idle.get(1)).containsExactly(7);
    }
    try (NodeLog log = open(WalFile::open)) {
      GroupLog idle = openGroup(log, "idle");
      List<byte[]> configurations = new ArrayList<>();
      idle.configurations().forEach(index -> configurations.add(idle.get(index)));
      assertThat(configurations).containsExactly(new byte[] {7});
      assertThat(openGroup(log, "busy").lastIndex()).isEqualTo(2_000);
    }
  }

  private long files() {
    try (Stream<Path> files = Files.list(directory)) {
      return files.count();
    } catch (IOException e) {
      throw new java.io.UncheckedIOException(e);
    }
  }

  @Test
  void aCopiedEntryCanBeReadAtOnce() throws Exception {
    LogIndex index = new LogIndex(ByteBuffer::allocate);
    WalPool pool = new WalPool(directory, WalFile::open, SEGMENT_BYTES, 1, WalPool.AMPLE_BYTES);
    try (WriteAheadLog log = new WriteAheadLog(pool, index, List.of(), 1, 0)) {
      Entry entry = new Entry(new byte[] {7}, false);
      log.append(LogChange.create(1, "g"));
      log.append(LogChange.append(1, 1, List.of(entry)));
      log.sync();
      log.append(LogChange.copy(1, 1, entry));
      assertThat(log.read(index.find("g"), 1)).containsExactly(7);
    }
  }

  /** It was read from memory, perhaps, and is acknowledged from then on. */
  @Test
  void whatAKilledProcessLeftIsMadeDurable() throws Exception {
    NodeLog killed = open(WalFile::open);
    GroupLog group = openGroup(killed, "g");
    assertThat(group.append(List.of(new Entry(new byte[100], false)))).isTrue();
    int end = killed.find("g").place(1).at() + 100;
    Map<Path, Integer> written = new ConcurrentHashMap<>();
    Set<Path> forced = ConcurrentHashMap.newKeySet();
    WalFile.Opener recorder =
        path -> {
          WalFile file = WalFile.open(path);
          return new WalFile() {
            @Override
            public void write(ByteBuffer bytes, long position) throws IOException {
              written.merge(path, bytes.remaining(), Integer::sum);
              file.write(bytes, position);
            }

            @Override
            public void force() throws IOException {
              forced.add(path);
              file.force();
            }

            @Override
            public void close() throws IOException {
              file.close();
            }
          };
        };
    Path last;
    try (Stream<Path> files = Files.list(directory)) {
      last = files.filter(file -> file.toString().endsWith(".wal")).findAny().orElseThrow();
    }
    try (NodeLog log = open(recorder)) {
      assertThat(written.get(last)).isGreaterThanOrEqualTo(end);
      assertThat(forced).contains(last);
      assertThat(openGroup(log, "g").get(1)).hasSize(100);
    }
    killed.close();
  }

  @Test
  void aTruncationIsDurableWhenItReturns() throws Exception {
    Disk disk = new Disk(1);
    Entry entry = new Entry(new byte[1], false);
    try (NodeLog log = open(disk)) {
      GroupLog group = openGroup(log, "g");
      assertThat(group.append(List.of(entry, entry))).isTrue();
      assertThat(group.truncatePrefix(2)).isTrue();
      disk.loseUnsyncedWrites();
    }
    try (NodeLog log = open(WalFile::open)) {
      assertThat(openGroup(log, "g").firstIndex()).isEqualTo(2);
    }
  }

  @Test
  void manyStartsLeaveFewFiles() throws Exception {
    for (int start = 0; start < 30; start++) {
      try (NodeLog log = open(WalFile::open)) {
        GroupLog group = openGroup(log, "g");
        assertThat(group.append(List.of(new Entry(new byte[100], false)))).isTrue();
        assertThat(group.lastIndex()).isEqualTo(start + 1);
      }
    }
    assertThat(files()).isLessThanOrEqualTo(10);
  }

  /** The file that was set aside may have had the same number. */
  @Test
  void aDamagedFileIsSetAsideBesideAnEarlierOne() throws Exception {
    NodeLog.open(directory).close();
    Path segment = directory.resolve("000000000001" + WalPool.IN_USE);
    Path aside = directory.resolve(segment.getFileName() + ".damaged");
    Files.writeString(aside, "earlier");
    Files.writeString(segment, "damaged");
    NodeLog.open(directory).close();
    assertThat(aside).hasContent("damaged");
  }

  @Test
  void anEntryLargerThanASegmentHasItsOwn() throws Exception {
    byte[] large = ModelledGroup.bytes(3, 5 * SEGMENT_BYTES);
    assertThat(large.length).isGreaterThan(SEGMENT_BYTES);
    try (NodeLog log = open(WalFile::open)) {
      openGroup(log, "g").append(List.of(new Entry(large, false), new Entry(new byte[1], false)));
    }
    try (NodeLog log = open(WalFile::open)) {
      assertThat(openGroup(log, "g").get(1)).isEqualTo(large);
      assertThat(openGroup(log, "g").get(2)).hasSize(1);
    }
  }

  /** A disk that fails once: nothing is acknowledged after it, and what was before is there. */
  @Test
  void afterAFailureNothingIsWritten() throws Exception {
    Disk disk = new Disk(1);
    List<Throwable> told = new CopyOnWriteArrayList<>();
    try (NodeLog log = open(disk)) {
      log.onFailure(told::add);
      GroupLog group = openGroup(log, "g");
      assertThat(group.append(List.of(new Entry(new byte[10], false)))).isTrue();
      disk.powerOff();
      assertThat(group.append(List.of(new Entry(new byte[20], false)))).isFalse();
      disk.off = false;
      assertThat(group.append(List.of(new Entry(new byte[30], false)))).isFalse();
      assertThat(group.lastIndex()).isEqualTo(1);
    }
    assertThat(told).hasSize(1);
    try (NodeLog log = open(WalFile::open)) {
      assertThat(openGroup(log, "g").get(1)).hasSize(10);
    }
  }

  @Test
  void anInterruptedThreadWritesAndReadsAndStaysInterrupted() throws Exception {
    try (NodeLog log = open(WalFile::open)) {
      GroupLog group = openGroup(log, "g");
      Thread.currentThread().interrupt();
      assertThat(group.append(List.of(new Entry(new byte[10], false)))).isTrue();
      assertThat(group.get(1)).hasSize(10);
      assertThat(Thread.interrupted()).isTrue();
      assertThat(group.append(List.of(new Entry(new byte[20], false)))).isTrue();
      assertThat(group.get(2)).hasSize(20);
    }
  }

  @Test
  void aClosedLogTakesAndGivesNothing() throws Exception {
    NodeLog log = open(WalFile::open);
    GroupLog group = openGroup(log, "g");
    assertThat(group.append(List.of(new Entry(new byte[10], false)))).isTrue();
    log.close();
    assertThat(group.append(List.of(new Entry(new byte[10], false)))).isFalse();
    assertThatThrownBy(() -> group.get(1)).isInstanceOf(IllegalStateException.class);
  }

  @Test
  void anErasureLeavesOnlyLiveEntriesInSegmentsAndSpares() throws IOException {
    byte[] secret = "secret".repeat(10_000).getBytes(StandardCharsets.ISO_8859_1);
    try (NodeLog log = open(WalFile::open)) {
      assertThat(openGroup(log, "quiet").append(List.of(new GroupLog.Entry(new byte[] {7}, false))))
          .isTrue();
      GroupLog busy = openGroup(log, "busy");
      for (int i = 0; i < 40; i++) {
        assertThat(busy.append(List.of(new GroupLog.Entry(secret, false)))).isTrue();
      }
      assertThat(busy.truncatePrefix(41)).isTrue();

      log.erase();
    }
    for (Path file : DurableFiles.list(directory)) {
      assertThat(Files.readString(file, StandardCharsets.ISO_8859_1).contains("secret"))
          .as("%s", file)
          .isFalse();
    }
    try (NodeLog log = open(WalFile::open)) {
      assertThat(openGroup(log, "quiet").get(1)).containsExactly(7);
    }
  }

  @Test
  void anErasureDeletesDamagedLogs() throws Exception {
    Path old = Files.createDirectory(directory.resolve("rocksdb.damaged"));
    Files.writeString(old.resolve("1.sst"), "secret");
    Path segments = Files.createDirectory(directory.resolve(SharedLog.SEGMENTS));
    Path segment = Files.writeString(segments.resolve("000000000001" + WalPool.IN_USE), "secret");
    Path aside = segments.resolve(segment.getFileName() + ".damaged");
    try (SharedLog log = SharedLog.open(directory)) {
      assertThat(aside).exists();
      log.eraseDroppedEntries();
    }
    assertThat(aside).doesNotExist();
    assertThat(old).doesNotExist();
  }
}
