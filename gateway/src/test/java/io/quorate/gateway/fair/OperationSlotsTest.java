package io.quorate.gateway.fair;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.gateway.batch.FakeLoop;
import io.quorate.gateway.http.BufferBudget;
import io.quorate.gateway.problem.Problems;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.List;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

final class OperationSlotsTest {
  private final FakeLoop loop = new FakeLoop();
  private final BufferBudget budget = new BufferBudget(10 << 20);
  private final OperationSlots slots = new OperationSlots(loop, budget, 100);
  private final Promise<Void> first = Promise.promise();

  private Future<Void> run(
      int tenantId, int operations, Function<OperationSlots.Permit, Future<Void>> request) {
    return slots.run(tenantId, operations, 1 << 20, loop.nanoTime() + 1_000_000_000, request);
  }

  private Future<Void> run(int tenantId, int operations) {
    return run(tenantId, operations, permit -> Future.succeededFuture());
  }

  @Test
  void requestsWaitInOrderAndOnlyForTheirOwnTenant() {
    run(2, 50, permit -> first.future());
    List<Future<Void>> waiting = List.of(run(2, 500), run(2, 1));
    loop.advance(100);
    assertThat(waiting).noneMatch(Future::isComplete);
    assertThat(run(3, 50).succeeded()).isTrue();

    first.complete();
    loop.run();
    assertThat(waiting).allMatch(Future::succeeded);
    assertThat(budget.usedBytes()).isZero();
  }

  @Test
  void theWaitIsBoundedInBytesAndInTime() {
    run(2, 75, permit -> first.future());
    List<Future<Void>> waiting = List.of(run(2, 1), run(2, 1), run(2, 1), run(2, 1));
    assertThat(waiting).map(Future::failed).containsExactly(false, false, false, true);

    loop.advance(1_100);
    assertThat(waiting)
        .map(each -> Problems.codeOf(each.cause()))
        .containsOnly(ErrorCode.OVERLOADED);
    assertThat(budget.usedBytes()).isZero();
  }

  @Test
  void invalidAndOverestimatedRequestsReturnTheirSlots() {
    run(
        2,
        75,
        permit -> {
          throw QuorateException.invalid("not JSON");
        });
    run(
        2,
        75,
        permit -> {
          permit.keep(5);
          return first.future();
        });
    assertThat(run(2, 70).succeeded()).isTrue();
  }
}
