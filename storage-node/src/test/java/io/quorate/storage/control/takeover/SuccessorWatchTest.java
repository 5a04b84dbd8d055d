package io.quorate.storage.control.takeover;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;

/** The responses to repeated requests to undo a takeover. */
final class SuccessorWatchTest {
  private final Queue<Runnable> checks = new ArrayDeque<>();
  private BooleanSupplier runs = () -> false;
  private long seconds;
  private final SuccessorWatch watch =
      new SuccessorWatch(
          _ -> runs.getAsBoolean(), checks::add, () -> TimeUnit.SECONDS.toNanos(seconds));

  @Test
  void anUndoWaitsForOneCheck() {
    assertThat(undo()).isEqualTo("change_in_progress");
    assertThat(undo()).isEqualTo("change_in_progress");
    assertThat(checks).hasSize(1);

    checks.remove().run();

    assertThat(undo()).isEqualTo("ok");
  }

  @Test
  void aRunningSuccessorIsCheckedAgain() {
    runs = () -> true;
    assertThat(undoAfterACheck()).isEqualTo("conflict");

    runs = () -> false;
    assertThat(undoAfterACheck()).isEqualTo("ok");
  }

  @Test
  void anOutageOfTheStoreIsNoSilence() {
    runs =
        () -> {
          throw ErrorCode.BACKUP_STORE_FAILED.error("timeout");
        };

    assertThat(undoAfterACheck()).isEqualTo("conflict");
  }

  @Test
  void aSilenceExpires() {
    assertThat(undoAfterACheck()).isEqualTo("ok");
    seconds = 35;

    assertThat(undo()).isEqualTo("change_in_progress");
  }

  private String undoAfterACheck() {
    assertThat(undo()).isEqualTo("change_in_progress");
    checks.remove().run();
    return undo();
  }

  private String undo() {
    try {
      watch.requireStopped("b");
      return "ok";
    } catch (QuorateException e) {
      return e.code().code();
    }
  }
}
