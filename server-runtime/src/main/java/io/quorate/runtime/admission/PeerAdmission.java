package io.quorate.runtime.admission;

import io.quorate.internal.v1.CatalogView;
import io.quorate.proto.vertx.NettyChannels;
import io.quorate.runtime.metrics.LineLimiter;
import io.vertx.core.Future;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpClientRequest;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.http.RequestOptions;
import java.io.IOException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import javax.net.ssl.SSLPeerUnverifiedException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks the servers at the other end of a process's connections against the {@link MachineList},
 * at each call and whenever the list changes. A certificate is verified once for each connection,
 * and the messages of a stream are not checked at all. Connections without TLS have no machine.
 *
 * <p>One per process. Thread-safe.
 */
public final class PeerAdmission {
  /** The setting for a server that knows none of the running machines. */
  public static final String SETTING = "admit_unknown_machines";

  /** In a node's rejection of a caller: the name of the {@link Verdict}. */
  public static final String HEADER = "quorate-admission";

  private static final Logger log = LoggerFactory.getLogger(PeerAdmission.class);

  private final boolean admitsUnknown;
  private final Map<HttpConnection, ConnectionCheck> open = new ConcurrentHashMap<>();
  private final LineLimiter lines = new LineLimiter(System::nanoTime);
  private volatile MachineList list;

  /** Guarded by this. */
  private CatalogView followed = CatalogView.getDefaultInstance();

  /** Creates the admission of a process that starts with this list. */
  public PeerAdmission(MachineList saved, boolean admitsUnknown) {
    this.list = saved;
    this.admitsUnknown = admitsUnknown;
  }

  public MachineList list() {
    return list;
  }

  public boolean admitsUnknown() {
    return admitsUnknown;
  }

  /** Takes the machines of a view, and closes the connections that they rule out. */
  public synchronized void follow(CatalogView view) {
    // Views share their unchanged lists, so most of them cost nothing here.
    boolean isSame =
        view.getAdmittedMachinesList().equals(followed.getAdmittedMachinesList())
            && view.getRemovedMachinesList().equals(followed.getRemovedMachinesList())
            && view.getCluster().equals(followed.getCluster());
    followed = view;
    MachineList next = isSame ? list : list.next(view);
    if (!next.content().equals(list.content())) {
      list = next;
      open.values().forEach(ConnectionCheck::repeat);
    }
  }

  /**
   * Ends the accepted connections of servers and clients whose authority was dropped. It blocks.
   */
  public void endUntrusted(Predicate<X509Certificate[]> isTrusted) {
    open.values().forEach(check -> check.endUnless(isTrusted));
  }

  /** Whether a certificate is that of a removed machine's server. Verifies a signature. */
  public boolean isRemoved(X509Certificate certificate) {
    return ServerIdentity.of(certificate)
        .filter(own -> verdict(own) == Verdict.REMOVED)
        .isPresent();
  }

  /** Checks the caller on a connection that this process has accepted. */
  public Verdict ofCaller(HttpConnection connection) {
    return check(connection, false);
  }

  /** Returns a client whose calls to a rejected node fail before anything is sent. */
  public HttpClient guard(HttpClient client) {
    return new HttpClient() {
      @Override
      public Future<HttpClientRequest> request(RequestOptions request) {
        return client.request(request).compose(PeerAdmission.this::admit);
      }

      @Override
      public Future<Void> shutdown(Duration timeout) {
        return client.shutdown(timeout);
      }
    };
  }

  private Future<HttpClientRequest> admit(HttpClientRequest request) {
    Verdict verdict = check(request.connection(), true);
    if (verdict == Verdict.ADMITTED) {
      return Future.succeededFuture(request);
    }
    request.exceptionHandler(reset -> log.debug("call to a rejected node dropped", reset)).reset();
    return Future.failedFuture(new IOException("the node is rejected: " + verdict.reason()));
  }

  private Verdict check(HttpConnection connection, boolean isOutbound) {
    if (!connection.isSsl()) {
      return Verdict.ADMITTED;
    }
    ConnectionCheck known = open.get(connection);
    return (known == null ? track(connection, isOutbound) : known).ofCall();
  }

  private ConnectionCheck track(HttpConnection connection, boolean isOutbound) {
    ServerIdentity peer = identify(connection);
    ConnectionCheck created =
        new ConnectionCheck(
            this,
            connection,
            peer == null && isOutbound ? ServerIdentity.UNNAMED : peer,
            isOutbound);
    ConnectionCheck earlier = open.putIfAbsent(connection, created);
    if (earlier != null) {
      return earlier;
    }
    if (isOutbound) {
      // A resumed session would show this process's certificate of that time.
      connection.sslSession().invalidate();
    }
    var _ =
        NettyChannels.of(connection).closeFuture().addListener(closed -> open.remove(connection));
    return created;
  }

  private static @Nullable ServerIdentity identify(HttpConnection connection) {
    try {
      return ServerIdentity.of((X509Certificate) connection.sslSession().getPeerCertificates()[0])
          .orElse(null);
    } catch (SSLPeerUnverifiedException noCertificate) {
      return null;
    }
  }

  Verdict verdict(ServerIdentity server) {
    return list.verdict(server, admitsUnknown);
  }

  void logRejection(HttpConnection connection, ServerIdentity server, Verdict verdict) {
    lines.write(skipped ->
        log.warn(
            "{} rejected, because {} address={} similar={}",
            server,
            verdict.reason(),
            connection.remoteAddress(),
            skipped));
  }
}
