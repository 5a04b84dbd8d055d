package io.quorate.storage.data.raft.jraft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.RejectedExecutionException;
import org.junit.jupiter.api.Test;

class ReplyOrderTest {
  private final ReplyOrder order = new ReplyOrder();
  private final Queue<Runnable> thread = new ArrayDeque<>();
  private final List<Integer> handled = new ArrayList<>();

  private void reply(int number, boolean isBrief) {
    order.handle(isBrief, () -> handled.add(number), thread::add);
  }

  @Test
  void briefRepliesAreHandledAtOnce() {
    reply(1, true);
    reply(2, true);
    assertThat(handled).containsExactly(1, 2);
  }

  @Test
  void briefRepliesWaitForALongOneBeforeThem() {
    reply(1, false);
    reply(2, true);
    assertThat(handled).isEmpty();
    while (!thread.isEmpty()) {
      thread.remove().run();
    }
    reply(3, true);
    assertThat(handled).containsExactly(1, 2, 3);
    assertThat(thread).isEmpty();
  }

  @Test
  void aThreadThatTakesNoneHoldsNothingUp() {
    assertThatThrownBy(() ->
            order.handle(
                false,
                () -> handled.add(1),
                task -> {
                  throw new RejectedExecutionException("full");
                }))
        .isInstanceOf(RejectedExecutionException.class);
    reply(2, true);
    assertThat(handled).containsExactly(2);
  }
}
