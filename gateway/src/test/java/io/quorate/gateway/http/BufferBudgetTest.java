package io.quorate.gateway.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.vertx.core.Future;
import io.vertx.core.Promise;
import org.junit.jupiter.api.Test;

final class BufferBudgetTest {
  private static final long LEAST = 64 << 10;
  private static final long MOST = 4 << 20;

  private final BufferBudget budget = new BufferBudget(64 << 20);

  @Test
  void emptySharesAreEvictedAndCachedOnesStillCount() {
    BufferBudget.Share cached = budget.of(1);
    assertThat(budget.of(2).reserve(100)).isTrue();

    for (int tenantId = 3; tenantId < 10_000; tenantId++) {
      budget.of(tenantId).sending(1, Future.succeededFuture());
    }

    assertThat(budget.shareCount()).isLessThanOrEqualTo(1_024);
    budget.of(2).release(100);
    assertThat(cached.reserve(32 << 20)).isTrue();
    assertThat(cached.hasRoom(1)).isFalse();
    assertThat(budget.of(1).hasRoom(1)).isFalse();
    cached.release(32 << 20);
    assertThat(budget.usedBytes()).isZero();
  }

  @Test
  void aTenantMayHaveAsMuchAsIsFree() {
    assertThat(budget.of(1).reserve(32 << 20)).isTrue();
    assertThat(budget.of(1).reserve(1)).isFalse();
    assertThat(budget.of(2).reserve(16 << 20)).isTrue();
    budget.of(1).release(32 << 20);
    budget.of(2).release(16 << 20);
    assertThat(budget.usedBytes()).isZero();
  }

  @Test
  void partsGetSmallerSoThatManyHaveOne() {
    assertThat(budget.of(1).reservePart(LEAST, MOST)).isEqualTo(MOST);
    int parts = 1;
    for (long part = MOST; part > 0; part = budget.of(1).reservePart(LEAST, MOST)) {
      assertThat(part).isBetween(LEAST, MOST);
      parts++;
    }
    assertThat(parts).isGreaterThan(30);
    assertThat(budget.usedBytes()).isLessThanOrEqualTo(32 << 20);
    assertThat(budget.of(2).reservePart(LEAST, MOST)).as("another tenant's").isGreaterThan(1 << 20);
  }

  /** Watching clients are sent a whole page, and the next one when there is room again. */
  @Test
  void whatIsSentCountsUntilItIsRead() {
    BufferBudget small = new BufferBudget(150);
    Promise<Void> read = Promise.promise();
    small.of(1).sending(100, read.future());
    assertThat(small.of(1).hasRoom(0)).isFalse();
    assertThat(small.of(2).hasRoom(0)).isTrue();
    small.of(2).sending(60, Future.succeededFuture());
    small.of(2).sending(60, Promise.<Void>promise().future());
    assertThat(small.of(3).hasRoom(0)).isFalse();
    read.complete();
    assertThat(small.of(1).hasRoom(0)).isTrue();
  }
}
