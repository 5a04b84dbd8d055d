package io.quorate.system.acceptance.access;

import io.quorate.proto.grpc.Method;
import io.quorate.storage.node.NodeCalls;
import io.quorate.storage.node.NodeCalls.Refused;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Sends HTTP and gRPC requests with any token. Thread-safe. */
final class Calls implements AutoCloseable {
  /** Streams without an end: their beginning tells whether they are allowed. */
  private static final Set<String> ENDLESS =
      Set.of(
          "quorate.v1.Watch/Watch", "quorate.v1.Election/Observe", "grpc.health.v1.Health/Watch");

  /** Servers take 200 streams that are ended in half a minute for an attack, and hang up. */
  private static final int MAX_ENDED_STREAMS = 100;

  private final HttpClient http =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private final NodeCalls grpc = new NodeCalls("", Optional.empty());

  // Guarded by this.
  private NodeCalls endless = new NodeCalls("", Optional.empty());
  private int open;
  private int ended;
  private final String gateway;
  private final String node;

  Calls(String gateway, String node) {
    this.gateway = gateway;
    this.node = node;
  }

  /**
   * What came back.
   *
   * @param body nothing of a stream of events
   */
  record Answer(int status, Map<String, List<String>> headers, String body) {
    Optional<String> header(String name) {
      return headers.getOrDefault(name, List.of()).stream().findFirst();
    }
  }

  /**
   * A gRPC call's end.
   *
   * @param code the trailer {@code quorate-code}, or the status where there is none; "ok"
   */
  record Told<R>(String code, String detail, List<R> messages) {
    R only() {
      if (messages.size() != 1) {
        throw new AssertionError("expected a message, not " + this);
      }
      return messages.get(0);
    }
  }

  String gateway() {
    return gateway;
  }

  String node() {
    return node;
  }

  /** An HTTP request to the gateway. */
  Answer http(
      String method,
      String target,
      @Nullable String authorization,
      String body,
      String... headers) {
    try {
      HttpResponse<InputStream> response = open(method, target, authorization, body, headers);
      try (InputStream in = response.body()) {
        boolean isEvents =
            response
                .headers()
                .firstValue("content-type")
                .orElse("")
                .startsWith("text/event-stream");
        return new Answer(
            response.statusCode(),
            response.headers().map(),
            isEvents ? "" : new String(in.readAllBytes(), StandardCharsets.UTF_8));
      }
    } catch (IOException e) {
      throw new UncheckedIOException(method + " " + target, e);
    }
  }

  /** Like the other overload, but the caller reads and closes the response. */
  HttpResponse<InputStream> open(
      String method, String target, @Nullable String authorization, String body, String... headers)
      throws IOException {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(URI.create("http://" + gateway + target))
            .timeout(Duration.ofSeconds(30))
            .method(method, HttpRequest.BodyPublishers.ofString(body));
    if (authorization != null) {
      request.header("Authorization", authorization);
    }
    if (headers.length > 0) {
      request.headers(headers);
    }
    try {
      return http.send(request.build(), HttpResponse.BodyHandlers.ofInputStream());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException(e);
    }
  }

  <Q, R> Told<R> grpc(
      String address, Method<Q, R> method, Q message, @Nullable String authorization) {
    return told(() ->
        ENDLESS.contains(method.fullName())
            ? begun(on -> List.of(on.first(address, method, message, metadata(authorization))))
            : grpc.all(address, method, message, metadata(authorization)));
  }

  /** Reads a stream until there is enough. */
  <Q, R> Told<R> until(
      String address,
      Method<Q, R> method,
      Q message,
      String authorization,
      Predicate<List<R>> enough) {
    return told(
        () -> begun(on -> on.until(address, method, message, metadata(authorization), enough)));
  }

  /** Reads the beginning of a stream, on connections that have not ended too many. */
  private <T> T begun(Function<NodeCalls, T> stream) {
    NodeCalls on;
    synchronized (this) {
      if (ended >= MAX_ENDED_STREAMS && open == 0) {
        endless.close();
        endless = new NodeCalls("", Optional.empty());
        ended = 0;
      }
      open++;
      on = endless;
    }
    try {
      return stream.apply(on);
    } finally {
      synchronized (this) {
        open--;
        ended++;
      }
    }
  }

  private interface Call<R> {
    List<R> messages();
  }

  private static <R> Told<R> told(Call<R> call) {
    try {
      return new Told<>("ok", "", call.messages());
    } catch (Refused refused) {
      String code = refused.code();
      return new Told<>(
          code.isEmpty() ? refused.status.name() : code,
          String.valueOf(refused.getMessage()),
          List.of());
    }
  }

  private static Map<String, String> metadata(@Nullable String authorization) {
    return authorization == null ? Map.of() : Map.of("authorization", authorization);
  }

  @Override
  public synchronized void close() {
    grpc.close();
    endless.close();
  }
}
