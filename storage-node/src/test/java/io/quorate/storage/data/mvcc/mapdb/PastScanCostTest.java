package io.quorate.storage.data.mvcc.mapdb;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.quorate.runtime.fair.Work;
import io.quorate.storage.data.mvcc.Mutator;
import io.quorate.storage.data.mvcc.MvccStore;
import io.quorate.storage.data.mvcc.MvccStore.ScanBudget;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.concurrent.atomic.LongAdder;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A scan of the past skips the keys that were created later. Allocated bytes show its work. */
final class PastScanCostTest {
  @TempDir Path directory;

  @ParameterizedTest
  @CsvSource({"1, 1000000, false", "1000, 1, false", "1, 1000000, true"})
  void aSmallBudgetSkipsKeysAsCheaplyAsALargeOne(int rows, int bytes, boolean reverse) {
    MvccStore store = new MapDbStores(BackgroundRateLimit.UNLIMITED).create(directory);
    try {
      Mutator write = new Mutator(store);
      long past = write.next();
      write.put("middle", "old");
      write.publish();
      var _ = write.next();
      for (int i = 0; i < 10_000; i++) {
        write.put((reverse ? "z" : "a") + i, "new");
      }
      write.publish();
      ScanBudget large = new ScanBudget(1_000, 1_000_000, false, reverse);
      // The first scan also sorts the history.
      long first = allocatedBy(store, past, large);
      long usual = Math.min(first, allocatedBy(store, past, large));

      assertThat(allocatedBy(store, past, new ScanBudget(rows, bytes, false, reverse)))
          .isLessThan(2 * usual);

      LongAdder skipped = new LongAdder();
      var counted = new ScanBudget(rows, bytes, false, reverse, skipped::add);
      assertThat(store.scan(new byte[0], new byte[0], past, counted)).hasSize(1);
      assertThat(skipped.sum()).isEqualTo(10_000L * (Work.VISITED_ROW + "new".length()));
    } finally {
      store.close();
    }
  }

  private static long allocatedBy(MvccStore store, long revision, ScanBudget budget) {
    ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    long before = threads.getCurrentThreadAllocatedBytes();
    var rows = store.scan(new byte[0], new byte[0], revision, budget);
    long allocated = threads.getCurrentThreadAllocatedBytes() - before;
    assertThat(rows).map(row -> Mutator.text(row.key())).containsExactly("middle");
    return allocated;
  }
}
