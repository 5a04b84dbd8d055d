package io.quorate.gateway.auth;

import static org.assertj.core.api.Assertions.assertThat;

import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class UnverifiedLimitTest {
  @Test
  void anAddressTakesHalfAndGetsItBack() {
    UnverifiedLimit limit = new UnverifiedLimit();
    Promise<Void> lookup = Promise.promise();
    long admitted =
        Stream.generate(() -> limit.run("192.0.2.1", lookup::future))
            .limit(2_000)
            .filter(result -> !result.failed())
            .count();

    assertThat(admitted).isEqualTo(UnverifiedLimit.MAX_IN_FLIGHT / 2);
    assertThat(limit.run("192.0.2.2", Future::succeededFuture).succeeded()).isTrue();
    lookup.complete();
    assertThat(limit.run("192.0.2.1", Future::succeededFuture).succeeded()).isTrue();
  }
}
