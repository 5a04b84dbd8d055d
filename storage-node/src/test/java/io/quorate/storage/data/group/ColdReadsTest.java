package io.quorate.storage.data.group;

import static io.quorate.storage.data.group.GroupFixture.EPOCH;
import static io.quorate.storage.data.group.GroupFixture.TENANT;
import static io.quorate.storage.data.group.GroupFixture.get;
import static io.quorate.storage.data.group.GroupFixture.put;
import static io.quorate.storage.data.group.GroupFixture.text;
import static io.quorate.storage.data.group.GroupFixture.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.frame.Reply;
import io.quorate.proto.op.ReadOperation;
import io.quorate.proto.op.ReadResult;
import io.quorate.runtime.fair.Work;
import io.quorate.storage.data.apply.state.StateView;
import io.quorate.storage.data.apply.state.StoreKeys;
import io.quorate.storage.data.group.GroupFixture.Answers;
import io.quorate.storage.data.mvcc.InMemoryStores;
import io.quorate.storage.data.reads.DiskReads;
import io.quorate.storage.data.reads.ReadTask;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The keys a, b and c are on a disk that responds only when the test runs its tasks. */
final class ColdReadsTest {
  private final BlockingQueue<Runnable> disk = new ArrayBlockingQueue<>(3);
  private final GroupFixture fixture;

  ColdReadsTest(@TempDir Path directory) {
    fixture = new GroupFixture(directory, GroupLimits.DEFAULT);
    var _ = fixture.write(put(0, "a", "1"), put(0, "b", "2"), put(0, "c", "3"), put(0, "hot", "4"));
    try (StateView view = fixture.machine.view()) {
      for (String key : List.of("a", "b", "c")) {
        InMemoryStores.evict(view.handle().store(), StoreKeys.of(TENANT, 0, utf8(key)));
      }
    }
    fixture.group.readDiskOn(
        new DiskReads(task -> {
          if (!disk.offer(task)) {
            throw new RejectedExecutionException("full");
          }
        }));
  }

  @AfterEach
  void close() {
    fixture.close();
  }

  @Test
  void theGetsOfAFrameGoToTheDiskInParallelAndAreChargedForIt() {
    Answers<ReadResult> cold = fixture.read(true, get(0, "a"), get(0, "hot"), get(0, "b"));
    assertThat(disk).hasSize(3);
    assertThat(cold.count()).isZero();

    runDisk();

    assertThat(values(cold)).containsExactly("1", "4", "2");
    long[] work = Objects.requireNonNull(((Reply.Results<ReadResult>) cold.reply()).work()).work();
    assertThat(work[0]).isGreaterThan(Work.DISK_READ);
    assertThat(work[1]).isLessThan(Work.DISK_READ);
  }

  @Test
  void aCachedKeyIsReadWhileTheDiskHangsButNotOnTheCallersThread() {
    Answers<ReadResult> cold = fixture.read(true, get(0, "a"));
    AtomicInteger handedOver = new AtomicInteger();
    fixture.readExecutor =
        task -> {
          handedOver.incrementAndGet();
          task.run();
        };

    assertThat(values(fixture.read(false, get(0, "hot")))).containsExactly("4");

    assertThat(handedOver).hasValue(1);
    assertThat(cold.count()).isZero();
  }

  @Test
  void aScanContinuesOnOneThreadOfTheDisk() {
    byte[] all = new byte[0];
    Answers<ReadResult> scan =
        fixture.read(
            true,
            new ReadOperation.Scan(TENANT, new int[] {0}, EPOCH, 0, all, all, 9, 0, false, false));
    assertThat(disk).hasSize(1);

    runDisk();

    assertThat(((ReadResult.Page) scan.results().get(0)).entries()).hasSize(4);
  }

  @Test
  void aFrameThatIsPartlyShedIsRejectedOnce() {
    Answers<ReadResult> shed =
        fixture.read(true, get(0, "a"), get(0, "b"), get(0, "c"), get(0, "d"), get(0, "e"));

    runDisk();

    assertThat(shed.failure().code()).isEqualTo(ErrorCode.OVERLOADED);
    assertThat(shed.count()).isOne();
  }

  @Test
  void theKeysOfAnEntryArePreloadedButItDoesNotWaitForThat() {
    assertThat(fixture.write(put(0, "a", "5"), put(0, "b", "6"), put(0, "c", "7"))).hasSize(3);
    assertThat(disk).hasSize(3).allMatch(task -> ((ReadTask) task).tenantId() == 1);

    runDisk();

    assertThat(values(fixture.read(true, get(0, "b"), get(0, "c")))).containsExactly("6", "7");
  }

  private void runDisk() {
    while (!disk.isEmpty()) {
      disk.remove().run();
    }
  }

  private static List<String> values(Answers<ReadResult> answers) {
    return answers.results().stream()
        .map(result -> text(((ReadResult.Found) result).entry().value()))
        .toList();
  }
}
