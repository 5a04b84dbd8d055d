package io.quorate.gateway.quota;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.SplittableRandom;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class TokenBucketTest {
  private static final long SECOND = 1_000_000_000;

  private final TokenBucket bucket = new TokenBucket(0);

  @Test
  void borrowedTokensAreNeverForgiven() {
    bucket.limit(1_000);
    assertThat(bucket.borrow(4_000, 0)).isTrue();
    assertThat(bucket.borrow(10_000, 0)).isTrue();
    assertThat(bucket.borrow(10_000, 0)).isFalse();
    assertThat(bucket.secondsToWait(0)).isEqualTo(13);
  }

  @Test
  void aSecondsWorthAtOnceAndThenAsTimePasses() {
    bucket.limit(100);
    assertThat(taken(0, 1_000)).isEqualTo(100);
    assertThat(bucket.left(0)).isZero();
    assertThat(bucket.secondsToWait(0)).isEqualTo(1);
    assertThat(taken(SECOND / 2, 1_000)).isEqualTo(50);
    assertThat(taken(100 * SECOND, 1_000)).as("no more is saved than a second's").isEqualTo(100);
  }

  @Test
  void withoutALimitNothingEnds() {
    assertThat(taken(0, 100_000)).isEqualTo(100_000);
    bucket.charge(Long.MAX_VALUE / 4, 0);
    assertThat(bucket.hasAny(0)).isTrue();
    assertThat(bucket.isLow(0)).isFalse();
  }

  @Test
  void whatWasLargeIsPaidAfterwards() {
    bucket.limit(1_000);
    bucket.charge(3_000, 0);
    assertThat(bucket.hasAny(SECOND)).isFalse();
    assertThat(bucket.secondsToWait(0)).isEqualTo(2);
    assertThat(bucket.hasAny(2 * SECOND + 1)).isTrue();
    assertThat(bucket.isLow(2 * SECOND + 1)).isTrue();
    assertThat(bucket.isLow(3 * SECOND)).isFalse();
  }

  @Test
  void manyLargeOnesDoNotShutATenantOutForLong() {
    bucket.limit(1_000);
    IntStream.range(0, 1_000).forEach(answer -> bucket.charge(1_000, 0));
    assertThat(bucket.secondsToWait(0)).isEqualTo(5);
  }

  @Test
  void aRateBelowOneASecondIsKeptToo() {
    bucket.limit(0.25);
    long served = 0;
    for (long now = 0; now < 400 * SECOND; now += SECOND / 10) {
      served += bucket.take(1, now) ? 1 : 0;
    }
    assertThat(served).isBetween(98L, 102L);
  }

  @Test
  void overTimeTheRateIsTheLimitHoweverItIsAsked() {
    for (int seed = 0; seed < 300; seed++) {
      SplittableRandom random = new SplittableRandom(seed);
      double perSecond = 1 + random.nextInt(5_000);
      TokenBucket one = new TokenBucket(0);
      one.limit(perSecond);
      double served = 0;
      long now = 0;
      while (now < 60 * SECOND) {
        now += random.nextLong(1 + 2 * (long) (SECOND / perSecond));
        int tokens = 1 + random.nextInt(3);
        served += one.take(tokens, now) ? tokens : 0;
      }
      assertThat(served).as("seed %d", seed).isLessThanOrEqualTo(perSecond * 61 + 5);
    }
  }

  @Test
  void eventLoopsTogetherGetNoMore() throws InterruptedException {
    bucket.limit(50_000);
    LongAdder served = new LongAdder();
    Thread[] threads = new Thread[4];
    for (int i = 0; i < threads.length; i++) {
      threads[i] =
          new Thread(() -> {
            for (int asked = 0; asked < 50_000; asked++) {
              served.add(bucket.take(1, 0) ? 1 : 0);
            }
          });
      threads[i].start();
    }
    for (Thread thread : threads) {
      thread.join();
    }
    assertThat(served.sum()).isEqualTo(50_000);
  }

  private long taken(long now, int asked) {
    return IntStream.range(0, asked).filter(i -> bucket.take(1, now)).count();
  }
}
