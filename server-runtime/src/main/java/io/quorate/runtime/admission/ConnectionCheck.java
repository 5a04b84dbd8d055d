package io.quorate.runtime.admission;

import io.netty.channel.Channel;
import io.quorate.proto.grpc.ConnectionProbe;
import io.quorate.proto.vertx.NettyChannels;
import io.quorate.runtime.grpc.GracefulGoAway;
import io.vertx.core.http.HttpConnection;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import javax.net.ssl.SSLPeerUnverifiedException;
import org.jspecify.annotations.Nullable;

/**
 * The admission of one TLS connection. Once its peer is rejected, it gets no new calls, and is
 * reset after {@link #GRACE_MS}. In that time the writes in flight get their outcomes, the caller
 * learns why it is rejected, and it can't cause another handshake. Thread-safe.
 */
final class ConnectionCheck {
  private static final long GRACE_MS = 2_000;

  /**
   * The time over which trusted servers connect again, so that no group loses all its links at
   * once.
   */
  private static final long SPREAD_MS = 3_000;

  private final PeerAdmission admission;
  private final HttpConnection connection;
  private final boolean isOutbound;

  /** Null for a direct client, whose tokens authorize it. */
  private final @Nullable ServerIdentity server;

  private volatile boolean wasAdmitted;

  /** Guarded by this. */
  private boolean isExpiring;

  ConnectionCheck(
      PeerAdmission admission,
      HttpConnection connection,
      @Nullable ServerIdentity server,
      boolean isOutbound) {
    this.admission = admission;
    this.connection = connection;
    this.server = server;
    this.isOutbound = isOutbound;
  }

  Verdict ofCall() {
    if (server == null) {
      return Verdict.ADMITTED;
    }
    Verdict verdict = admission.verdict(server);
    if (verdict == Verdict.ADMITTED) {
      if (!wasAdmitted) {
        wasAdmitted = true;
      }
      return verdict;
    }
    expire(server, verdict);
    // After a machine's first renewal with its key, its servers only have to connect again.
    return wasAdmitted && verdict == Verdict.WITHOUT_KEY ? Verdict.ADMITTED : verdict;
  }

  /** Checks the connection against a new list. */
  void repeat() {
    var _ = ofCall();
  }

  /** Drains and closes an inbound connection, unless its peer's chain is still trusted. */
  void endUnless(Predicate<X509Certificate[]> isTrusted) {
    if (isOutbound || isTrusted.test(chain())) {
      return;
    }
    Channel channel = NettyChannels.of(connection);
    long delayMs = ThreadLocalRandom.current().nextLong(SPREAD_MS);
    var _ = channel.eventLoop().schedule(this::goAway, delayMs, TimeUnit.MILLISECONDS);
    var _ =
        channel
            .eventLoop()
            .schedule(
                () -> ConnectionProbe.abort(channel), delayMs + GRACE_MS, TimeUnit.MILLISECONDS);
  }

  private X509Certificate[] chain() {
    try {
      return Arrays.stream(connection.sslSession().getPeerCertificates())
          .map(X509Certificate.class::cast)
          .toArray(X509Certificate[]::new);
    } catch (SSLPeerUnverifiedException noCertificate) {
      return new X509Certificate[0];
    }
  }

  private synchronized void expire(ServerIdentity peer, Verdict verdict) {
    if (isExpiring) {
      return;
    }
    isExpiring = true;
    boolean isDrained = wasAdmitted;
    if (!isDrained || verdict != Verdict.WITHOUT_KEY) {
      admission.logRejection(connection, peer, verdict);
    }
    Channel channel = NettyChannels.of(connection);
    if (isDrained) {
      channel.eventLoop().execute(this::goAway);
    }
    var _ =
        channel.eventLoop().schedule(() -> end(peer, isDrained), GRACE_MS, TimeUnit.MILLISECONDS);
  }

  private void goAway() {
    var _ =
        isOutbound
            ? connection.shutdown(GRACE_MS, TimeUnit.MILLISECONDS)
            : GracefulGoAway.announce(connection);
  }

  /** A machine that has just joined may have been faster than the list. */
  private synchronized void end(ServerIdentity peer, boolean isDrained) {
    if (!isDrained && admission.verdict(peer) == Verdict.ADMITTED) {
      isExpiring = false;
    } else {
      ConnectionProbe.abort(NettyChannels.of(connection));
    }
  }
}
