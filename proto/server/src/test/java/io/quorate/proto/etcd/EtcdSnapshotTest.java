package io.quorate.proto.etcd;

import static java.nio.file.StandardOpenOption.CREATE_NEW;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.etcd.v3.KeyValue;
import io.quorate.etcd.v3.StoredLease;
import io.quorate.proto.bytes.Sha256;
import io.quorate.proto.op.Entry;
import io.quorate.proto.op.LeaseIds;
import io.quorate.proto.op.LeaseState;
import io.quorate.proto.op.RevisionLimits;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Writes snapshots and reads them again. {@code EtcdSnapshotIT} gives them to etcd. */
final class EtcdSnapshotTest {
  private static final long NOW_MS = Instant.parse("2027-01-01T00:00:00Z").toEpochMilli();
  private static final int UNKNOWN_LEASE_SECONDS = 60;

  @TempDir Path directory;
  private final SnapshotPlan plan = new SnapshotPlan(UNKNOWN_LEASE_SECONDS);
  private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
  private final List<KeyValue> keys = new ArrayList<>();
  private final Map<Long, StoredLease> leases = new HashMap<>();

  private static Entry entry(int number, int valueBytes, Entry.End end) {
    byte[] key = ByteBuffer.allocate(4).putInt(number).array();
    return new Entry(key, new byte[valueBytes], number + 2L, 2, 3, end);
  }

  private void writeAndRead(List<Entry> entries) throws IOException {
    try (FileChannel scratch =
        FileChannel.open(directory.resolve("spool"), CREATE_NEW, READ, WRITE)) {
      EntrySpool spool = new EntrySpool(scratch, Entry::modRevision);
      for (Entry entry : entries) {
        plan.add(entry);
        spool.add(entry);
      }
      EtcdSnapshotWriter writer = new EtcdSnapshotWriter(plan, 1, NOW_MS, bytes::writeBytes);
      spool.forEach(writer::add);
      finish(writer);
      assertThat((long) bytes.size()).isEqualTo(writer.databaseBytes() + 32);
    }
    try (FileChannel file =
        FileChannel.open(Files.write(directory.resolve("db"), bytes.toByteArray()))) {
      EtcdSnapshotReader reader = EtcdSnapshotReader.open(file);
      reader.forEachVersion((version, isDeletion) -> keys.add(0, version));
      reader.forEachLease(lease -> leases.put(lease.getID(), lease));
    }
  }

  private static void finish(EtcdSnapshotWriter writer) {
    boolean hasMore = true;
    while (hasMore) {
      hasMore = writer.finishStep();
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2, 40, 3_000})
  void randomKeysComeBackInTheOrderOfTheirRevisions(int count) throws IOException {
    Random random = new Random(count);
    List<Entry> entries = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      byte[] key = new byte[8 + random.nextInt(100)];
      byte[] value = new byte[random.nextInt(200) == 0 ? 1_500_000 : random.nextInt(3) * 700];
      random.nextBytes(key);
      random.nextBytes(value);
      Entry.End end = new Entry.End(-1, random.nextInt(3));
      entries.add(new Entry(key, value, 9 + random.nextInt(50), 1 + random.nextInt(9), i + 1, end));
    }

    writeAndRead(entries);

    assertThat(keys).extracting(KeyValue::getModRevision).isSorted();
    assertThat(keys.stream().sorted(Comparator.comparingLong(KeyValue::getVersion)).toList())
        .isEqualTo(
            entries.stream().map(one -> SnapshotPlan.keyValue(one, one.end().leaseId())).toList());
  }

  /** Each value fills a leaf, and takes a few bytes of its last page. */
  @ParameterizedTest
  @ValueSource(ints = {100, 101, 102, 201})
  void theWorstPackingFitsAndNoBranchHasAnOnlyChild(int leaves) throws IOException {
    List<Entry> entries = new ArrayList<>();
    for (int i = 0; i < leaves; i++) {
      entries.add(entry(i, (128 << 10) - 40, Entry.End.NEVER));
    }

    writeAndRead(entries);

    assertThat(keys).hasSize(leaves);
    assertThat((double) bytes.size()).isLessThan(1.04 * leaves * (128 << 10));
    ByteBuffer file = ByteBuffer.wrap(bytes.toByteArray()).order(ByteOrder.LITTLE_ENDIAN);
    List<Short> children = new ArrayList<>();
    for (int at = 0; at + 4_096 < file.limit(); at += 4_096 * (1 + file.getInt(at + 12))) {
      if (file.getShort(at + 8) == Bolt.BRANCH) {
        children.add(file.getShort(at + 10));
      }
    }
    assertThat(children).isNotEmpty().allMatch(count -> count >= 2);
  }

  @Test
  void aLeaseKeepsItsTtlOnlyIfRenewalsCanKeepItAlive() throws IOException {
    long scoped = LeaseIds.ofShard(0, 77 << 14);
    plan.add(new LeaseState(scoped, 600_000, 400_001));
    plan.add(new LeaseState(8, 600_000, 20_000));
    plan.add(new LeaseState(9, 600_000, 0));

    writeAndRead(List.of(entry(1, 0, new Entry.End(5_000, 10))));

    assertThat(leases.values())
        .extracting(lease -> List.of(lease.getID(), lease.getTTL(), lease.getRemainingTTL()))
        .containsExactlyInAnyOrder(
            List.of(scoped, 600L, 401L),
            List.of(8L, 20L, 0L),
            List.of(9L, 1L, 0L),
            List.of(10L, 60L, 0L));
  }

  @Test
  void keysWithATtlShareFewLeasesThatNeverEndEarly() throws IOException {
    plan.add(new LeaseState(SnapshotLeases.FIRST_TTL_LEASE, 5_000, 5_000));
    List<Entry> entries = new ArrayList<>();
    for (double ms = 1_000; ms < Duration.ofDays(3_650).toMillis(); ms *= 1.002) {
      entries.add(entry(entries.size(), 0, new Entry.End((long) ms, 0)));
    }

    writeAndRead(entries);

    assertThat(leases).hasSizeLessThan(3_000);
    for (int i = 0; i < entries.size(); i++) {
      long ms = entries.get(i).end().expiresInMs();
      assertThat(
              leases.getOrDefault(keys.get(i).getLease(), StoredLease.getDefaultInstance()).getTTL()
                  * 1_000)
          .isBetween(ms, ms + ms / 100 + 1_000);
    }
    assertThat(keys).noneMatch(key -> key.getLease() == SnapshotLeases.FIRST_TTL_LEASE);
  }

  @ParameterizedTest
  @ValueSource(longs = {5, RevisionLimits.IMPORT_FLOOR, 6_000_000_000_000L, 1_790_000_000_000_000L})
  void theRevisionIsAboveWhatTheGroupReachesWithinAYear(long groupRevision) {
    long laterMs = Duration.ofDays(364).toMillis();

    assertThat(plan.revision(groupRevision, NOW_MS))
        .isGreaterThan(RevisionLimits.byClock(groupRevision, NOW_MS + laterMs))
        .isGreaterThan(groupRevision + laterMs * RevisionLimits.PER_MS)
        .isLessThan(groupRevision < RevisionLimits.SHORT ? RevisionLimits.SHORT : 1L << 53);
  }

  @Test
  void aFileThatLacksAKeyGetsNoHash() {
    plan.add(entry(1, 10, Entry.End.NEVER));
    plan.add(entry(2, 10, Entry.End.NEVER));
    EtcdSnapshotWriter writer = new EtcdSnapshotWriter(plan, 9, NOW_MS, bytes::writeBytes);
    writer.add(entry(1, 10, Entry.End.NEVER));

    assertThatThrownBy(() -> finish(writer)).hasMessageContaining("1 keys");
    assertThat(bytes.size() % 4_096).isZero();
  }

  /** Change this hash only after etcd has restored the new form. */
  @Test
  void theBytesOfASmallFileAreFixed() throws IOException {
    plan.add(new LeaseState(7, 10_000, 9_000));

    writeAndRead(List.of(entry(1, 3, new Entry.End(-1, 7)), entry(2, 0, Entry.End.NEVER)));

    assertThat(HexFormat.of().formatHex(Sha256.digest().digest(bytes.toByteArray())))
        .isEqualTo("9dc69e3fecdb68951b13aac4ebc1e7577f753ee78dd34bb6b18b52c46a3efbc1");
  }
}
