package io.quorate.proto.time;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class RepeatedTaskTest {

  @Test
  void aTaskThatFailsRunsAgain() throws InterruptedException {
    CountDownLatch runs = new CountDownLatch(3);
    Runnable failing =
        () -> {
          runs.countDown();
          throw new AssertionError("as the test wants it");
        };
    ScheduledExecutorService scheduler = Executors.newSingleThreadScheduledExecutor();
    try {
      var _ =
          scheduler.scheduleWithFixedDelay(
              new RepeatedTask("a test's task", failing), 0, 1, TimeUnit.MILLISECONDS);
      assertThat(runs.await(20, TimeUnit.SECONDS)).isTrue();
    } finally {
      var _ = scheduler.shutdownNow();
    }
  }
}
