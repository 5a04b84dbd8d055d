package io.quorate.cli.etcd.migrate;

import com.google.protobuf.Message;
import io.quorate.proto.vertx.HttpClients;
import io.vertx.core.Context;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.file.FileSystemOptions;
import io.vertx.core.http.Http2Settings;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpVersion;
import io.vertx.core.http.RequestOptions;
import java.net.URI;
import java.util.List;

/**
 * The connections to one member of etcd at a time. Streams have a connection of their own, so that
 * an unread one can't use up the flow-control window of the other calls. Not thread-safe.
 */
final class SourceLink implements AutoCloseable {
  private static final int WINDOW_BYTES = 4 << 20;
  private static final int CONNECT_MS = 5_000;

  private final List<URI> endpoints;
  private final HttpClientOptions options;
  private final Vertx vertx;
  private final Context context;
  private HttpClient calls;
  private HttpClient streams;
  private int current;

  SourceLink(List<URI> endpoints, HttpClientOptions options) {
    this.endpoints = endpoints;
    this.options =
        options
            .setProtocolVersion(HttpVersion.HTTP_2)
            .setHttp2ClearTextUpgrade(false)
            .setConnectTimeout(CONNECT_MS)
            .setInitialSettings(new Http2Settings().setInitialWindowSize(WINDOW_BYTES))
            .setHttp2ConnectionWindowSize(4 * WINDOW_BYTES);
    vertx =
        Vertx.vertx(
            new VertxOptions()
                .setEventLoopPoolSize(1)
                .setUseDaemonThread(true)
                .setFileSystemOptions(
                    new FileSystemOptions()
                        .setFileCachingEnabled(false)
                        .setClassPathResolvingEnabled(false)));
    context = vertx.getOrCreateContext();
    calls = newClient();
    streams = newClient();
  }

  private HttpClient newClient() {
    // A broken connection fails its calls, which report it. Without a handler it is logged too.
    return HttpClients.builder(vertx)
        .with(options)
        .withConnectHandler(connection -> connection.exceptionHandler(reported -> {}))
        .build();
  }

  URI endpoint() {
    return endpoints.get(current);
  }

  /** Starts a call, such as {@code KV/Range}. The token is empty without a sign-in. */
  SourceCall start(String method, Message request, String token, boolean isStream) {
    RequestOptions head =
        new RequestOptions()
            .setMethod(HttpMethod.POST)
            .setHost(endpoint().getHost().replaceAll("[\\[\\]]", ""))
            .setPort(endpoint().getPort())
            .setURI("/etcdserverpb." + method)
            .putHeader("content-type", "application/grpc")
            .putHeader("te", "trailers")
            // A member that has lost its quorum then fails the call, instead of staying silent.
            .putHeader("hasleader", "true");
    if (!token.isEmpty()) {
      head.putHeader("token", token);
    }
    SourceCall call = new SourceCall(context);
    call.start(isStream ? streams : calls, head, request, isStream);
    return call;
  }

  /** Ends all calls, and goes on to the next member. */
  void reconnect() {
    var _ = calls.close();
    var _ = streams.close();
    calls = newClient();
    streams = newClient();
    current = (current + 1) % endpoints.size();
  }

  @Override
  public void close() {
    var _ = vertx.close();
  }
}
