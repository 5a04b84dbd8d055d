package io.quorate.storage.cluster.rpc;

import io.quorate.proto.tls.ClusterCertificate;
import io.quorate.proto.vertx.NettyChannels;
import io.vertx.core.http.Http2Settings;
import io.vertx.core.http.HttpConnection;
import java.util.concurrent.atomic.AtomicInteger;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Limits client connections, and the concurrent calls on each, on the port that the cluster's own
 * processes need too. The certificate identifies those; without TLS all connections count as the
 * cluster's. Thread-safe.
 */
final class ClientLimits {
  private static final Logger LOG = LoggerFactory.getLogger(ClientLimits.class);
  private static final int MAX_CONNECTIONS = 4_096;
  private static final int MAX_CALLS = 256;

  private final AtomicInteger open = new AtomicInteger();

  void accept(HttpConnection connection) {
    if (!connection.isSsl() || ClusterCertificate.ofPeer(connection.sslSession()).isPresent()) {
      return;
    }
    int now = open.incrementAndGet();
    connection.closeHandler(_ -> open.decrementAndGet());
    if (now > MAX_CONNECTIONS) {
      LOG.debug("{} connections of clients: closing one", now);
      connection.close();
      return;
    }
    if (NettyChannels.isHttp2(connection)) {
      Http2Settings settings =
          new Http2Settings((Http2Settings) connection.settings())
              .setMaxConcurrentStreams(MAX_CALLS);
      connection
          .updateSettings(settings)
          .onFailure(e -> LOG.debug("a client went away at once", e));
    }
  }
}
