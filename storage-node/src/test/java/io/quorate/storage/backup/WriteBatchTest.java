package io.quorate.storage.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.op.Condition;
import io.quorate.proto.op.Operation;
import io.quorate.storage.group.Group;
import io.quorate.storage.throttle.BackgroundThrottle;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

class WriteBatchTest {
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
    byte[] key = "key".getBytes(StandardCharsets.UTF_8);
    Operation put =
        new Operation.Put(
            GroupHarness.TENANT, 0, GroupHarness.EPOCH, Condition.ALWAYS, key, new byte[0]);
    batch.add(put, key, 0);
  }

  @AfterEach
  void close() {
    group.close();
  }

  @Test
  void aDiskThatIsFullForAWhileIsWaitedFor() {
    rejections.set(3);
    batch.flush();
    assertThat(group.machine().position().keys()).isOne();
  }

  @Test
  @Timeout(60)
  void aDiskThatStaysFullEndsTheRestore() {
    rejections.set(Integer.MAX_VALUE);
    assertThat(BackupStoreTest.failure(batch::flush)).isEqualTo(ErrorCode.CONFLICT);
  }
}
