package io.quorate.proto.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.vertx.core.Promise;
import io.vertx.core.http.HttpConnection;
import java.lang.reflect.Proxy;
import org.junit.jupiter.api.Test;

final class ConnectionProbeTest {
  private static final long MS = 1_000_000;

  private Promise<Object> acknowledgement = Promise.promise();
  private boolean closed;
  private int pings;
  private ConnectionProbe probe = newProbe(false);

  private ConnectionProbe newProbe(boolean isPassive) {
    return new ConnectionProbe(
        (HttpConnection)
            Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {HttpConnection.class},
                (proxy, method, arguments) -> called(method.getName())),
        500,
        isPassive,
        () -> closed = true);
  }

  private Object called(String method) {
    return switch (method) {
      case "ping" -> {
        pings++;
        acknowledgement = Promise.promise();
        yield acknowledgement.future();
      }

      default -> null;
    };
  }

  @Test
  void aSilentNodesConnectionIsClosed() {
    tick(500, 1_000);
    assertThat(closed).isFalse();
    tick(1_500, 1_500);
    assertThat(closed).isTrue();
  }

  @Test
  void anyBytesShowThatANodeLives() {
    probe.tick(500 * MS);
    for (long ms = 1_000; ms < 10_000; ms += 500) {
      probe.arrived(ms * MS);
      probe.tick((ms + 100) * MS);
    }
    assertThat(closed).isFalse();
    tick(10_100, 10_600);
    assertThat(closed).isTrue();
  }

  @Test
  void aNodeThatWasSlowLatelyHasMoreTime() {
    probe.tick(500 * MS);
    probe.arrived(1_200 * MS);
    acknowledgement.complete();
    tick(1_500, 4_000);
    assertThat(closed).isFalse();
    tick(4_500, 4_500);
    assertThat(closed).isTrue();
  }

  @Test
  void aPauseOfThisProcessIsNotTheNodesFault() {
    tick(500, 1_000);
    probe.tick(9_000 * MS);
    assertThat(closed).isFalse();
  }

  @Test
  void aLatePingDoesNotAddAnInterval() {
    probe.tick(503 * MS);
    tick(1_000, 1_500);
    assertThat(closed).isTrue();
  }

  @Test
  void aPassiveProbePingsOnlyASilentPeer() {
    probe = newProbe(true);
    probe.arrived(400 * MS);
    probe.tick(500 * MS);
    assertThat(pings).isZero();

    tick(1_000, 2_000);
    assertThat(closed).isTrue();
  }

  private void tick(long fromMs, long toMs) {
    for (long ms = fromMs; ms <= toMs; ms += 500) {
      probe.tick(ms * MS);
    }
  }
}
