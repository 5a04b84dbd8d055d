package io.quorate.storage.control.takeover;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

final class SuccessorWatchTest {
  private long seconds;
  private final SuccessorWatch watch = new SuccessorWatch(() -> TimeUnit.SECONDS.toNanos(seconds));

  @Test
  void aSuccessorHasStoppedOnceItsHeartbeatHasNotChangedFor35Seconds() {
    assertThat(mayRunAt(100, "first")).isTrue();
    assertThat(mayRunAt(130, "second")).isTrue();
    assertThat(mayRunAt(164, "second")).isTrue();
    assertThat(mayRunAt(165, "second")).isFalse();
    assertThat(mayRunAt(170, "third")).isTrue();
  }

  @Test
  void aSuccessorWithoutAHeartbeatDoesNotRun() {
    watch.poll(List.of("b"), id -> Optional.empty());

    assertThat(watch.mayRun("b")).isFalse();
  }

  @Test
  void anOutageOfTheStoreIsNoSilence() {
    assertThat(watch.mayRun("b")).as("before the first poll").isTrue();
    assertThat(mayRunAt(100, "first")).isTrue();

    seconds = 1_000;

    assertThat(watch.mayRun("b")).isTrue();
  }

  @Test
  void aSilenceThatWasSeenBeforeAnOutageOfTheStoreExpires() {
    assertThat(mayRunAt(100, "first")).isTrue();
    assertThat(mayRunAt(140, "first")).isFalse();

    seconds = 1_000;

    assertThat(watch.mayRun("b")).isTrue();
  }

  private boolean mayRunAt(long time, String heartbeat) {
    seconds = time;
    watch.poll(List.of("b"), id -> Optional.of(ByteString.copyFromUtf8(heartbeat)));
    return watch.mayRun("b");
  }
}
