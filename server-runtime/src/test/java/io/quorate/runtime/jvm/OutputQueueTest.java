package io.quorate.runtime.jvm;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class OutputQueueTest {
  private static final String LINE = "x".repeat(475) + "\n";

  private final CompletableFuture<Boolean> unblocked = new CompletableFuture<>();
  private final ByteArrayOutputStream written = new ByteArrayOutputStream();
  private final PrintStream output =
      new PrintStream(written, false, UTF_8) {
        @Override
        public void write(byte[] bytes, int offset, int length) {
          unblocked.join();
          super.write(bytes, offset, length);
        }
      };

  /** It has room for two lines. */
  private final OutputQueue queue =
      new OutputQueue("output", output, 1_000, lines -> print("dropped " + lines + "\n"));

  @AfterEach
  void unblock() {
    unblocked.complete(true);
  }

  private void print(String text) {
    byte[] bytes = text.getBytes(UTF_8);
    queue.write(bytes, 0, bytes.length);
  }

  private String writtenWithin(long ms) throws InterruptedException {
    queue.awaitEmpty(System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(ms));
    return written.toString(UTF_8);
  }

  @Test
  void linesBeyondTheBoundAreDroppedAndReportedWhenTheOutputFlows() throws Exception {
    queue.start();
    print(LINE);
    print(LINE);
    print("an error\n\tat its cause\n");
    print(LINE);
    assertThat(queue.droppedLines()).isEqualTo(3);

    unblock();

    assertThat(writtenWithin(60_000)).isEqualTo(LINE + LINE + "dropped 3\n");
    print("later\n");
    assertThat(writtenWithin(60_000)).endsWith("dropped 3\nlater\n");
  }

  @Test
  void aWriteThatIsLargerThanTheQueueIsKept() throws Exception {
    queue.start();
    unblock();

    print(LINE.repeat(10));

    assertThat(writtenWithin(60_000)).isEqualTo(LINE.repeat(10));
  }

  @Test
  void theOutputIsBlockedOnlyWhileItDoesNotTakeAWrite() throws Exception {
    queue.start();
    assertThat(queue.blockedMs()).isZero();

    print(LINE);
    assertThat(writtenWithin(20)).isEmpty();
    print(LINE);
    assertThat(queue.blockedMs()).isBetween(20L, 60_000L);

    unblock();
    assertThat(writtenWithin(60_000)).isEqualTo(LINE + LINE);
    assertThat(queue.blockedMs()).isZero();
  }

  @Test
  void theWaitForABlockedOutputEnds() throws Exception {
    queue.start();
    print(LINE);

    assertThat(writtenWithin(50)).isEmpty();
  }
}
