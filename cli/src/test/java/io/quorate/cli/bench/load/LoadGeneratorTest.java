package io.quorate.cli.bench.load;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.channel.EventLoop;
import io.quorate.cli.bench.workload.Distribution;
import io.quorate.cli.bench.workload.KeySpace;
import io.quorate.cli.bench.workload.Mix;
import io.quorate.cli.bench.workload.Workload;
import java.time.Duration;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

class LoadGeneratorTest {

  /** A link with one slot, whose calls go to {@code server}. */
  private record StubLink(boolean isOpen, Consumer<CallSlot> server) implements Link {
    @Override
    public int capacity() {
      return 1;
    }

    @Override
    public void send(CallSlot call) {
      server.accept(call);
    }

    @Override
    public void flush() {}

    @Override
    public void abandon(CallSlot call, String error) {
      throw new AssertionError("nothing takes long here");
    }

    @Override
    public void close() {}
  }

  private static Link open(EventLoop loop, Link.Owner owner) {
    return ready(
        loop, owner, new StubLink(true, call -> loop.execute(() -> owner.ended(call, null))));
  }

  private static Link ready(EventLoop loop, Link.Owner owner, Link link) {
    loop.execute(() -> owner.ready(link));
    return link;
  }

  private static LoadPlan oneOperation(Duration timeout) {
    Workload workload =
        new Workload(Mix.PUTS, Distribution.UNIFORM, 100, new KeySpace("k", 0), 8, 1);
    return new LoadPlan(workload, 1, 1, 0, Duration.ZERO, Duration.ZERO, 1, timeout);
  }

  @Test
  void anExceptionInALoopEndsTheRun() {
    Link broken =
        new StubLink(
            true,
            call -> {
              throw new IllegalStateException("broken link");
            });
    LoadPlan plan = oneOperation(Duration.ofSeconds(20));
    assertThatThrownBy(() -> LoadGenerator.run(plan, (loop, owner) -> ready(loop, owner, broken)))
        .hasRootCauseMessage("broken link");
  }

  @Test
  void aCountedRunEndsWhenItsServerNeverComesBack() {
    Link lost = new StubLink(false, call -> {});
    LoadGenerator generator =
        new LoadGenerator(
            oneOperation(Duration.ofMillis(1)),
            (loop, owner) -> ready(loop, owner, lost),
            (second, isWarmUp, elapsed) -> {});
    assertThatThrownBy(() -> generator.run(Duration.ZERO))
        .hasMessageContaining("no operation has ended");
  }

  /** Also when it ends before, or just after, the counts are looked at. */
  @Test
  void everythingCountsHoweverShortTheRunIs() throws Exception {

    for (int run = 0; run < 200; run++) {
      LoadPlan plan = oneOperation(Duration.ofSeconds(20));
      assertThat(LoadGenerator.run(plan, LoadGeneratorTest::open).operations())
          .as("run %d", run)
          .isEqualTo(1);
    }
  }
}
