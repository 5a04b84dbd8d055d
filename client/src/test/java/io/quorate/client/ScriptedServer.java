package io.quorate.client;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/** Gives the answers that a test wrote down, in order, and notes what it was asked. */
final class ScriptedServer implements AutoCloseable {
  /** What arrived; {@code target} is as it was on the wire. */
  record Request(
      String method,
      String target,
      String body,
      String contentType,
      String authorization,
      String ifMatch,
      String ifNoneMatch,
      String idempotencyKey,
      long receivedNanos) {}

  /** What to answer; headers are names and values in turn. Status 0 drops the connection. */
  record Answer(int status, String body, String... headers) {}

  private final HttpServer server;
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final Queue<Answer> answers = new ConcurrentLinkedQueue<>();
  private final Map<String, Answer> fixed = new ConcurrentHashMap<>();
  private final List<Request> requests = new ArrayList<>();

  ScriptedServer() throws IOException {
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext("/", this::handle);
    server.setExecutor(threads);
    server.start();
  }

  ScriptedServer then(int status, String body, String... headers) {
    answers.add(new Answer(status, body, headers));
    return this;
  }

  /** Always the same answer to a path; it is not among the requests. */
  ScriptedServer at(String path, String body) {
    fixed.put(path, new Answer(200, body));
    return this;
  }

  /** Serves a path with a handler, outside the script. */
  void serve(String path, HttpHandler handler) {
    server.createContext(path, handler);
  }

  ScriptedServer thenProblem(int status, String code) {
    return then(
        status,
        "{\"status\":%s,\"code\":\"%s\",\"detail\":\"as scripted\"}".formatted(status, code),
        "Content-Type",
        "application/problem+json",
        "Quorate-Request-Id",
        "r-1");
  }

  ScriptedServer thenDrop() {
    return then(0, "");
  }

  URI url() {
    return URI.create("http://127.0.0.1:" + server.getAddress().getPort());
  }

  synchronized List<Request> requests() {
    return List.copyOf(requests);
  }

  QuorateClient.Builder client() {
    return patientClient(url());
  }

  /** Builds a client whose timeouts are longer than a test's own waits. */
  static QuorateClient.Builder patientClient(URI... gateways) {
    Duration patience = Duration.ofMinutes(2);
    int patienceMs = (int) patience.toMillis();
    return QuorateClient.builder(List.of(gateways))
        .tokens(TokenStore.of(Tokens.of("token")))
        .timeout(patience)
        .connectTimeout(patience)
        .nodeTimeouts(new NodeTimeouts(patienceMs, patienceMs, patience, patience));
  }

  private void handle(HttpExchange exchange) throws IOException {
    byte[] body = exchange.getRequestBody().readAllBytes();
    Answer always = fixed.get(exchange.getRequestURI().getPath());
    if (always != null) {
      send(exchange, always);
      return;
    }
    synchronized (this) {
      requests.add(
          new Request(
              exchange.getRequestMethod(),
              exchange.getRequestURI().toString(),
              new String(body, StandardCharsets.UTF_8),
              exchange.getRequestHeaders().getFirst("Content-Type"),
              exchange.getRequestHeaders().getFirst("Authorization"),
              exchange.getRequestHeaders().getFirst("If-Match"),
              exchange.getRequestHeaders().getFirst("If-None-Match"),
              exchange.getRequestHeaders().getFirst("Idempotency-Key"),
              System.nanoTime()));
    }
    Answer answer = answers.poll();
    if (answer == null) {
      answer = new Answer(500, "{\"code\":\"internal\",\"detail\":\"nothing is scripted\"}");
    }
    if (answer.status() == 0) {
      exchange.close();
      return;
    }
    send(exchange, answer);
  }

  private static void send(HttpExchange exchange, Answer answer) throws IOException {
    for (int i = 0; i < answer.headers().length; i += 2) {
      exchange.getResponseHeaders().add(answer.headers()[i], answer.headers()[i + 1]);
    }
    byte[] bytes = answer.body().getBytes(StandardCharsets.UTF_8);
    exchange.sendResponseHeaders(answer.status(), bytes.length == 0 ? -1 : bytes.length);
    exchange.getResponseBody().write(bytes);
    exchange.close();
  }

  @Override
  public void close() {
    server.stop(0);
    threads.shutdownNow();
  }
}
