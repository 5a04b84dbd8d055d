package io.quorate.storage.platform.file;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Test;

final class WriteBehindTest {
  private final BlockingQueue<Integer> synced = new LinkedBlockingQueue<>();
  private final WriteBehind writer = new WriteBehind(2);

  private void add(int... steps) {
    for (int step : steps) {
      writer.add(() -> synced.add(step));
    }
  }

  @Test
  void aSlowDiskLeavesTheOldestStepsToTheKernel() throws InterruptedException {
    Semaphore disk = new Semaphore(0);
    writer.add(() -> {
      synced.add(1);
      disk.acquireUninterruptibly();
    });
    assertThat(synced.poll(30, SECONDS)).isEqualTo(1);

    add(2, 3, 4, 5);
    disk.release();

    assertThat(synced.poll(30, SECONDS)).isEqualTo(4);
    assertThat(synced.poll(30, SECONDS)).isEqualTo(5);
  }

  @Test
  void aFailedStepDoesNotStopTheNext() throws InterruptedException {
    writer.add(() -> {
      throw new UncheckedIOException(new IOException("No space left on device"));
    });
    add(1);
    assertThat(synced.poll(30, SECONDS)).isEqualTo(1);
  }
}
