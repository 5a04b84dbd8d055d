package io.quorate.runtime.guard;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class AcceptQueueTest {
  private static final int WINDOW = 2;
  private static final int CAPACITY = 4;
  private static final long MAX_WAIT_NANOS = 100;

  private final List<String> started = new ArrayList<>();
  private final List<String> rejected = new ArrayList<>();
  private long nowNanos;
  private final AcceptQueue<Connection> queue =
      new AcceptQueue<>(() -> WINDOW, () -> CAPACITY, () -> nowNanos);

  /** Its source is the first letter of its name. */
  private final class Connection implements AcceptQueue.Accepted {
    final String name;

    Connection(String name) {
      this.name = name;
    }

    @Override
    public Object source() {
      return name.charAt(0);
    }

    @Override
    public void start() {
      started.add(name);
    }

    @Override
    public void reject() {
      rejected.add(name);
    }
  }

  private void arrive(String... names) {
    for (String name : names) {
      queue.add(new Connection(name), MAX_WAIT_NANOS);
    }
  }

  @Test
  void aHandshakeBeginsOnlyWhenAnotherHasFinished() {
    arrive("a1", "a2", "a3", "a4");
    assertThat(started).containsExactly("a1", "a2");

    queue.finished();

    assertThat(started).containsExactly("a1", "a2", "a3");
    assertThat(queue.waiting()).isOne();
  }

  @Test
  void aLoneClientDoesNotWaitForACrowd() {
    arrive("a1", "a2", "a3", "a4", "a5", "b1");

    queue.finished();
    queue.finished();

    assertThat(started).containsExactly("a1", "a2", "a3", "b1");
  }

  @Test
  void aFullQueueRejectsTheNewestOfTheLargestSource() {
    arrive("a1", "a2", "a3", "a4", "a5", "a6", "b1", "c1");

    assertThat(rejected).containsExactly("a6", "a5");
    assertThat(queue.waiting()).isEqualTo(CAPACITY);
  }

  @Test
  void aClientThatHasGivenUpCostsNoHandshake() {
    arrive("a1", "a2", "a3");
    nowNanos += MAX_WAIT_NANOS + 1;
    arrive("a4");

    queue.finished();

    assertThat(rejected).containsExactly("a3");
    assertThat(started).endsWith("a4");
  }

  @Test
  void aClosedPortLeavesNoConnectionWaiting() {
    arrive("a1", "a2", "a3", "a4", "b1");

    queue.rejectIf(connection -> connection.name.startsWith("a"));
    queue.finished();

    assertThat(rejected).containsExactly("a3", "a4");
    assertThat(started).endsWith("b1");
    assertThat(queue.waiting()).isZero();
  }
}
