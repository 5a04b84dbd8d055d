package io.quorate.system.acceptance.resend;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/** An HTTP relay to a gateway, whose policy can close a connection instead of responding. */
final class LossyRelay implements AutoCloseable {
  static final Policy FAITHFUL = (_, forward) -> Optional.of(forward.call());

  private static final Set<String> HOP_BY_HOP =
      Set.of("connection", "content-length", "host", "transfer-encoding");

  /**
   * A request that has arrived.
   *
   * @param line its method, path and query
   */
  record Request(String line, String idempotencyKey, String ifMatch) {
    String route() {
      return line.split("\\?", 2)[0];
    }
  }

  record Reply(int status, Map<String, List<String>> headers, byte[] body) {}

  interface Policy {
    /** Returns the response for the client, or empty to close its connection. */
    Optional<Reply> serve(Request request, Callable<Reply> forward) throws Exception;
  }

  private final HttpClient http =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
  private final HttpServer server;
  private final URI gateway;
  private volatile Policy policy = FAITHFUL;

  LossyRelay(URI gateway) throws IOException {
    this.gateway = gateway;
    // Otherwise each body waits 40 ms for the acknowledgement of its headers.
    System.setProperty("sun.net.httpserver.nodelay", "true");
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext("/", this::relay);
    server.setExecutor(threads);
    server.start();
  }

  URI url() {
    return URI.create("http://127.0.0.1:" + server.getAddress().getPort());
  }

  void follow(Policy next) {
    policy = next;
  }

  private void relay(HttpExchange exchange) throws IOException {
    var headers = exchange.getRequestHeaders();
    HttpRequest.Builder copy =
        HttpRequest.newBuilder(URI.create(gateway.toString() + exchange.getRequestURI()))
            .method(
                exchange.getRequestMethod(),
                BodyPublishers.ofByteArray(exchange.getRequestBody().readAllBytes()));
    headers.keySet().stream()
        .filter(LossyRelay::isEndToEnd)
        .forEach(name -> copy.header(name, headers.getFirst(name)));
    Request request =
        new Request(
            exchange.getRequestMethod() + " " + exchange.getRequestURI(),
            headers.getFirst("Idempotency-Key"),
            headers.getFirst("If-Match"));
    try (exchange) {
      if (request.route().equals("GET /v1/watch")) {
        stream(exchange, copy.build());
        return;
      }
      var response = policy.serve(request, () -> send(copy.build()));
      if (response.isPresent()) {
        respond(exchange, response.get());
      }
    } catch (Exception e) {
      throw new IOException("can't relay " + request, e);
    }
  }

  /** A watch's response has no end, so it is passed on as it arrives, without the policy. */
  private void stream(HttpExchange exchange, HttpRequest request)
      throws IOException, InterruptedException {
    HttpResponse<InputStream> response = http.send(request, BodyHandlers.ofInputStream());
    try (InputStream body = response.body()) {
      copyHeaders(exchange, response.headers().map());
      exchange.sendResponseHeaders(response.statusCode(), 0);
      exchange.getResponseBody().flush();
      byte[] buffer = new byte[8_192];
      for (int length = body.read(buffer); length >= 0; length = body.read(buffer)) {
        exchange.getResponseBody().write(buffer, 0, length);
        exchange.getResponseBody().flush();
      }
    }
  }

  private Reply send(HttpRequest request) throws IOException, InterruptedException {
    HttpResponse<byte[]> response = http.send(request, BodyHandlers.ofByteArray());
    return new Reply(response.statusCode(), response.headers().map(), response.body());
  }

  private static void respond(HttpExchange exchange, Reply response) throws IOException {
    copyHeaders(exchange, response.headers());
    byte[] body = response.body();
    exchange.sendResponseHeaders(response.status(), body.length == 0 ? -1 : body.length);
    exchange.getResponseBody().write(body);
  }

  private static void copyHeaders(HttpExchange exchange, Map<String, List<String>> headers) {
    exchange.getResponseHeaders().putAll(headers);
    exchange.getResponseHeaders().keySet().removeIf(name -> !isEndToEnd(name));
  }

  private static boolean isEndToEnd(String header) {
    return !HOP_BY_HOP.contains(header.toLowerCase(Locale.ROOT));
  }

  @Override
  public void close() {
    server.stop(0);
    threads.shutdownNow();
    http.shutdownNow();
  }
}
