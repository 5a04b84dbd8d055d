package io.quorate.storage.control.job.move;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.internal.v1.MoveEvent;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** How long a move waits for the tenant's transactions over several groups. */
final class MoveWaitsTest {
  private MoveFixture fixture;

  @BeforeEach
  void open(@TempDir Path directory) throws IOException {
    fixture = new MoveFixture(directory);
  }

  @Test
  void overASlowLinkItWaitsLonger() {
    fixture.callMs = 300;
    fixture.drainMs = () -> 3_500;

    fixture.finish();

    assertThat(fixture.events).anyMatch(MoveEvent::hasCommit).noneMatch(MoveEvent::hasAbort);
  }

  @Test
  void transactionsThatAreLateAtTheSourceDoNotCostTheCopy() {
    AtomicInteger freezes = new AtomicInteger();
    fixture.drainMs = () -> freezes.incrementAndGet() < MoveDriver.MAX_DRAINS ? 60_000 : 0;

    fixture.finish();

    assertThat(fixture.events).anyMatch(MoveEvent::hasCommit).noneMatch(MoveEvent::hasAbort);
  }

  @Test
  void transactionsThatNeverEndAbortTheMoveWithTheirReason() {
    fixture.drainMs = () -> 60_000;

    fixture.runUntil(() -> !fixture.events.isEmpty());

    assertThat(fixture.events.get(0).getAbort()).contains("have not ended in group g1");
  }

  @Test
  void aTargetWaitsOnlyOnceBecauseTheTenantIsPaused() {
    AtomicInteger drains = new AtomicInteger();
    fixture.drainMs = () -> drains.incrementAndGet() == 2 ? 60_000 : 0;

    fixture.runUntil(() -> !fixture.events.isEmpty());

    assertThat(fixture.events.get(0).getAbort()).contains("have not ended in group g2");
  }
}
