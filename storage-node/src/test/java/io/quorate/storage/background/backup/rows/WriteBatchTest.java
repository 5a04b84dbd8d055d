package io.quorate.storage.background.backup.rows;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.model.kv.RevertEffect;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.op.Author;
import io.quorate.proto.op.Condition;
import io.quorate.proto.op.Limits;
import io.quorate.storage.Await;
import io.quorate.storage.background.backup.GroupHarness;
import io.quorate.storage.background.backup.store.BackupStoreTest;
import io.quorate.storage.data.apply.state.StateView;
import io.quorate.storage.data.apply.state.StoreKeys;
import io.quorate.storage.data.group.Group;
import io.quorate.storage.data.group.Hold;
import io.quorate.storage.data.mvcc.Stamp;
import io.quorate.storage.data.mvcc.Version;
import io.quorate.storage.platform.throttle.BackgroundThrottle;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

class WriteBatchTest {
  private static final WriteBatch.Destination SHARD =
      new WriteBatch.Destination(GroupHarness.TENANT, 0, GroupHarness.EPOCH);

  @TempDir Path directory;

  /** So many more writes find a full disk. */
  private final AtomicInteger rejections = new AtomicInteger();

  private Group group;
  private WriteBatch batch;

  /** Each look at the clock is a minute after the last one. */
  @BeforeEach
  void open() {
    group = GroupHarness.group(directory, () -> rejections.getAndDecrement() > 0);
    AtomicLong minutes = new AtomicLong();
    batch =
        new WriteBatch(
            group,
            BackgroundThrottle.unlimited(),
            () -> false,
            () -> TimeUnit.MINUTES.toNanos(minutes.incrementAndGet()));
  }

  private static byte[] key(int number) {
    return ("key" + (100_000 + number)).getBytes(StandardCharsets.UTF_8);
  }

  private void put(int number, int valueBytes, Condition condition) {
    batch.put(SHARD, key(number), new Version(1, 1, 1, 0, 0, new byte[valueBytes]), 0, condition);
  }

  private Version version(int number) {
    try (StateView view = group.machine().view()) {
      return view.get(StoreKeys.of(SHARD.tenantId(), 0, key(number)), view.position().revision());
    }
  }

  private long revisionsOf(int keys) {
    return IntStream.range(0, keys).mapToLong(i -> version(i).modRevision()).distinct().count();
  }

  @Test
  void ascendingKeysTakeFewRevisions() {
    batch.useBlocks();
    IntStream.range(0, 3_000).forEach(i -> put(i, 10, Condition.ABSENT));
    batch.flush();
    assertThat(group.machine().position().keys()).isEqualTo(3_000);
    assertThat(revisionsOf(3_000)).isLessThan(15);
  }

  private void copyKeys(int keys, int authors) {
    batch.useBlocks();
    batch.copy();
    for (int i = 0; i < keys; i++) {
      Author author = new Author("u".repeat(2_000), "k".repeat(2_000), i % authors);
      Version version = new Version(1, 1, 1, 0, 0, new byte[1]).withStamp(new Stamp(1, 0, author));
      batch.put(SHARD, key(i), version, 0, Condition.ABSENT);
    }
    batch.flush();
  }

  @Test
  void alternatingAuthorsCountTowardsTheSizeOfABatch() {
    copyKeys(1_000, 2);
    assertThat(revisionsOf(1_000)).as("4 MB in batches of 256 KiB").isGreaterThanOrEqualTo(15);
  }

  @Test
  void aRepeatedAuthorCountsOnce() {
    copyKeys(1_000, 1);
    assertThat(revisionsOf(1_000)).isLessThan(10);
  }

  @Test
  void belowTheFormatLevelEachKeyIsAPut() {
    IntStream.range(0, 300).forEach(i -> put(i, 10, Condition.ABSENT));
    batch.flush();
    assertThat(revisionsOf(300)).isEqualTo(300);
  }

  @Test
  void aKeyOutOfOrderOrALargeValueStartsAnotherBlock() {
    batch.useBlocks();
    put(1, 10, Condition.ABSENT);
    put(0, 100_000, Condition.ABSENT);
    put(2, Limits.MAX_VALUE_BYTES, Condition.ABSENT);
    batch.flush();
    assertThat(revisionsOf(3)).isEqualTo(3);
    assertThat(version(2).value()).hasSize(Limits.MAX_VALUE_BYTES);
  }

  @Test
  void aBlockLeavesKeysAloneThatChangedAfterTheyWereRead() {
    IntStream.range(0, 4).forEach(i -> put(i, 1, Condition.ALWAYS));
    batch.flush();
    long[] read = IntStream.range(0, 4).mapToLong(i -> version(i).modRevision()).toArray();
    put(1, 2, Condition.ALWAYS);
    batch.delete(SHARD, key(2), Condition.ALWAYS);
    batch.flush();

    batch.useBlocks();
    IntStream.range(0, 4).forEach(i -> put(i, 3, new Condition.Revisions(new long[] {read[i]})));
    batch.flush();
    assertThat(version(0).value()).hasSize(3);
    assertThat(version(1).value()).hasSize(2);
    assertThat(version(2)).isNull();
    assertThat(version(3).value()).hasSize(3);
    assertThat(batch.failedConditions()).isEqualTo(Map.of(RevertEffect.OVERWRITE, 2L));
  }

  @Test
  void creationsAndDeletionsThatLoseToAClientAreCounted() {
    IntStream.range(0, 2).forEach(i -> put(i, 1, Condition.ALWAYS));
    batch.flush();

    put(0, 2, Condition.ABSENT);
    batch.delete(SHARD, key(1), new Condition.Revisions(new long[] {version(0).modRevision()}));
    batch.flush();

    assertThat(batch.failedConditions())
        .isEqualTo(Map.of(RevertEffect.UNDELETE, 1L, RevertEffect.DELETE, 1L));
  }

  @Test
  void aRejectedBlockIsRetriedAfterLaterOnes() {
    batch.useBlocks();
    rejections.set(2);
    IntStream.range(0, 2_000).forEach(i -> put(i, 10, Condition.ABSENT));
    batch.flush();
    assertThat(group.machine().position().keys()).isEqualTo(2_000);
    assertThat(version(0).modRevision()).isGreaterThan(version(200).modRevision());
  }

  @Test
  @Timeout(60)
  void severalBatchesAreInFlightButNoMoreThanTheWindow() throws InterruptedException {
    batch.useBlocks();
    Hold hold = group.holdProposals();
    Thread restore =
        new Thread(() -> {
          IntStream.range(0, 5_000).forEach(i -> put(i, 10, Condition.ABSENT));
          batch.flush();
        });
    restore.start();
    Await.until(
        () ->
            group.queuedOperations() >= InFlightBatches.MAX_BATCHES
                && restore.getState() == Thread.State.WAITING,
        30);
    assertThat(group.queuedOperations()).isEqualTo(InFlightBatches.MAX_BATCHES);
    hold.release();
    restore.join();
    assertThat(group.machine().position().keys()).isEqualTo(5_000);
  }

  @AfterEach
  void close() {
    group.close();
  }

  @Test
  void aDiskThatIsFullForAWhileIsWaitedFor() {
    put(0, 0, Condition.ALWAYS);
    rejections.set(3);
    batch.flush();
    assertThat(group.machine().position().keys()).isOne();
  }

  @Test
  @Timeout(60)
  void aDiskThatStaysFullEndsTheRestore() {
    put(0, 0, Condition.ALWAYS);
    rejections.set(Integer.MAX_VALUE);
    assertThat(BackupStoreTest.failure(batch::flush)).isEqualTo(ErrorCode.CONFLICT);
  }
}
