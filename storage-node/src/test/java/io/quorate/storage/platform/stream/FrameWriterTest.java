package io.quorate.storage.platform.stream;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.proto.frame.CallFrames;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.streams.WriteStream;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class FrameWriterTest {
  private final Vertx vertx = Vertx.vertx();
  private final Context context = vertx.getOrCreateContext();
  private final SlowStream stream = new SlowStream();

  @AfterEach
  void close() {
    vertx.close().toCompletionStage().toCompletableFuture().join();
  }

  /** Takes one message each time that it drains. On the writer's event loop. */
  private static final class SlowStream implements WriteStream<Buffer> {
    final List<Long> calls = new ArrayList<>();
    private boolean full = true;
    private Handler<Void> drained = _ -> {};

    void drain() {
      full = false;
      drained.handle(null);
    }

    @Override
    public Future<Void> write(Buffer batch) {
      full = true;
      CallFrames.<RuntimeException>read(batch, (kind, call, bytes, at, length) -> calls.add(call));
      return Future.succeededFuture();
    }

    @Override
    public boolean writeQueueFull() {
      return full;
    }

    @Override
    public WriteStream<Buffer> drainHandler(Handler<Void> handler) {
      drained = handler;
      return this;
    }

    @Override
    public WriteStream<Buffer> exceptionHandler(Handler<Throwable> handler) {
      return this;
    }

    @Override
    public Future<Void> end() {
      return Future.succeededFuture();
    }

    @Override
    public WriteStream<Buffer> setWriteQueueMaxSize(int maxSize) {
      return this;
    }
  }

  @Test
  void urgentFramesOvertakeLargeOnesAndAFullQueue() throws Exception {
    FrameWriter writer = new FrameWriter(context, stream, 2_200_000, e -> {});
    assertThat(writer.offer(frame(1, 1_000_000))).isTrue();
    assertThat(writer.offer(frame(2, 1_000_000))).isTrue();
    assertThat(writer.offer(frame(3, 1_000_000))).as("beyond the bound").isFalse();
    onLoop(stream::drain);
    assertThat(writer.offerUrgent(frame(4, 10))).isTrue();
    assertThat(writer.offerUrgent(frame(5, 10))).isTrue();
    onLoop(stream::drain);
    onLoop(stream::drain);
    onLoop(() -> assertThat(stream.calls).containsExactly(1L, 4L, 5L, 2L));
  }

  private void onLoop(Runnable task) throws Exception {
    CompletableFuture<Void> done = new CompletableFuture<>();
    context.runOnContext(_ -> {
      try {
        task.run();
        done.complete(null);
      } catch (RuntimeException | AssertionError e) {
        done.completeExceptionally(e);
      }
    });
    done.get(30, TimeUnit.SECONDS);
  }

  private static byte[] frame(long call, int payloadBytes) {
    return CallFrames.withRoomFor(payloadBytes, 1, call);
  }
}
