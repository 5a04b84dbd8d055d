package io.quorate.proto.admission;

import io.netty.channel.Channel;
import io.quorate.proto.grpc.ConnectionProbe;
import io.quorate.proto.rpc.GracefulGoAway;
import io.quorate.proto.vertx.NettyChannels;
import io.vertx.core.http.HttpConnection;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The admission of one TLS connection. Once its peer is rejected, it gets no new calls, and is
 * reset after {@link #GRACE_MS}. In that time the writes in flight get their outcomes, the caller
 * learns why it is rejected, and it can't cause another handshake. Thread-safe.
 */
final class ConnectionCheck {
  private static final long GRACE_MS = 2_000;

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
    var unused = ofCall();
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
    var unused =
        channel.eventLoop().schedule(() -> end(peer, isDrained), GRACE_MS, TimeUnit.MILLISECONDS);
  }

  private void goAway() {
    var unused =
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
