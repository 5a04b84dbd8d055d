package io.quorate.gateway.quota;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.quorate.gateway.batch.FakeLoop;
import io.quorate.gateway.fake.TestCatalogs;
import io.quorate.gateway.metrics.GatewayMetrics;
import io.quorate.gateway.metrics.RouteClass;
import io.quorate.gateway.quota.DelayingAdmission.Priority;
import io.vertx.core.Future;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Small requests and lists of a tenant that exceeds its rate limits. */
final class DelayingAdmissionTest {
  private static final int TENANT = 2;
  private static final int MIB = 1 << 20;

  private final FakeLoop loop = new FakeLoop();
  private DelayingAdmission admission;

  private void limit(long requestsPerSecond, long bytesPerSecond) {
    RateLimits limits = new RateLimits(requestsPerSecond, bytesPerSecond, 0, 0);
    TenantMeters meters = new TenantMeters(new TestCatalogs(TestCatalogs.view()), () -> limits);
    // A meter begins at the system's time.
    var _ = meters.of(TENANT);
    loop.advanceNanos(Math.max(0, System.nanoTime() - loop.nanoTime()));
    admission =
        new DelayingAdmission(meters, null, new GatewayMetrics(new SimpleMeterRegistry()), loop);
  }

  private Future<Void> send(Priority priority, int responseBytes) {
    long deadlineNanos = loop.nanoTime() + TimeUnit.SECONDS.toNanos(30);
    return admission
        .admit(TENANT, RouteClass.KV_READ, priority, deadlineNanos, () -> false)
        .onSuccess(now -> admission.transferred(TENANT, priority, 0, responseBytes));
  }

  private List<Future<Void>> send(int requests, Priority priority, int responseBytes) {
    return Stream.generate(() -> send(priority, responseBytes)).limit(requests).toList();
  }

  private static long admitted(List<Future<Void>> requests) {
    return requests.stream().filter(Future::succeeded).count();
  }

  @Test
  void aSmallRequestGetsTheNextTokenAlthoughListsCameFirst() {
    limit(10, 0);
    send(60, Priority.NORMAL, 0);

    Future<Void> renewal = send(Priority.SMALL, 100);
    loop.advance(110);

    assertThat(renewal.succeeded()).isTrue();
  }

  @Test
  void aSmallRequestDoesNotPayTheByteDebtOfLists() {
    limit(0, MIB);
    List<Future<Void>> lists = send(60, Priority.NORMAL, 4 * MIB);

    Future<Void> renewal = send(Priority.SMALL, 100);
    loop.advance(10);

    assertThat(renewal.succeeded()).isTrue();
    assertThat(admitted(lists)).isOne();
  }

  @Test
  void smallRequestsAndListsShareTheRequestLimit() {
    limit(10, 0);
    List<Future<Void>> small = send(200, Priority.SMALL, 0);
    List<Future<Void>> lists = send(200, Priority.NORMAL, 0);

    loop.advance(10_000);

    assertThat(admitted(lists)).isBetween(49L, 51L);
    assertThat(admitted(small) + admitted(lists)).isBetween(109L, 111L);
  }

  @Test
  void smallRequestsWithLargeResponsesKeepTheByteLimit() {
    limit(0, MIB);
    List<Future<Void>> gets = send(200, Priority.SMALL, MIB / 4);

    loop.advance(10_000);

    assertThat(admitted(gets)).isBetween(43L, 48L);
  }
}
