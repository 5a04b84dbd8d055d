package io.quorate.system.acceptance.api;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.quorate.system.harness.http.Json;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/**
 * An HTTP proxy in front of a gateway. In the routing table, it replaces each node's address with
 * that of a {@link Relay}.
 */
final class RelayedCluster implements AutoCloseable {
  private static final Set<String> NOT_OURS =
      Set.of("host", "connection", "content-length", "http2-settings", "upgrade");

  private final URI gateway;
  private final HttpServer server;
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final HttpClient http = HttpClient.newHttpClient();
  private final Map<String, Relay> relays = new ConcurrentHashMap<>();

  RelayedCluster(URI gateway) throws IOException {
    this.gateway = gateway;
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext("/", this::pass);
    server.setExecutor(threads);
    server.start();
  }

  URI url() {
    return URI.create("http://127.0.0.1:" + server.getAddress().getPort());
  }

  /** No node's answer arrives any more; or they do again. */
  void swallowAnswers(boolean swallow) {
    relays.values().forEach(relay -> relay.swallow(swallow));
  }

  void cut() throws IOException {
    for (Relay relay : relays.values()) {
      relay.cut();
    }
  }

  private void pass(HttpExchange exchange) throws IOException {
    try (exchange) {
      HttpRequest.Builder request =
          HttpRequest.newBuilder(URI.create(gateway.toString() + exchange.getRequestURI()))
              .method(
                  exchange.getRequestMethod(),
                  BodyPublishers.ofByteArray(exchange.getRequestBody().readAllBytes()));
      exchange
          .getRequestHeaders()
          .forEach((name, values) -> {
            if (!NOT_OURS.contains(name.toLowerCase(Locale.ROOT))) {
              values.forEach(value -> request.header(name, value));
            }
          });
      HttpResponse<byte[]> answer = http.send(request.build(), BodyHandlers.ofByteArray());
      boolean isRouting = exchange.getRequestURI().getPath().equals("/v1/routing");
      byte[] body = isRouting ? relayed(answer.body()) : answer.body();
      for (String name :
          List.of("ETag", "Content-Type", "Quorate-Create-Revision", "Quorate-Version")) {
        answer
            .headers()
            .firstValue(name)
            .ifPresent(value -> exchange.getResponseHeaders().add(name, value));
      }
      exchange.sendResponseHeaders(answer.statusCode(), body.length == 0 ? -1 : body.length);
      exchange.getResponseBody().write(body);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private byte[] relayed(byte[] routing) throws IOException {
    JsonNode json = Json.parse(new String(routing, StandardCharsets.UTF_8));
    for (JsonNode node : json.path("nodes")) {
      String address = node.required("address").asText();
      Relay relay = relays.get(address);
      if (relay == null) {
        relay = new Relay(address);
        relays.put(address, relay);
      }
      ((ObjectNode) node).put("address", relay.address());
    }
    return json.toString().getBytes(StandardCharsets.UTF_8);
  }

  @Override
  public void close() throws IOException {
    server.stop(0);
    threads.shutdownNow();
    for (Relay relay : relays.values()) {
      relay.close();
    }
  }
}
