package io.quorate.spring;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/** A fake gateway with scans and atomic watches of prefixes. */
final class ConfigGateway implements AutoCloseable {
  private static final ObjectMapper JSON = new ObjectMapper();

  private final HttpServer server;
  private final Map<String, String> keys = new TreeMap<>();
  private final Set<String> deleted = new HashSet<>();
  private final Map<HttpExchange, String> watches = new HashMap<>();
  volatile String token = "secret";
  volatile String readable = "";
  volatile boolean wasContacted;

  ConfigGateway() {
    try {
      server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    server.createContext("/", this::handle);
    server.start();
  }

  String url() {
    return "http://127.0.0.1:" + server.getAddress().getPort();
  }

  synchronized void commit(Map<String, String> puts, String... deletes) {
    deleted.addAll(List.of(deletes));
    deleted.removeAll(puts.keySet());
    keys.keySet().removeAll(deleted);
    keys.putAll(puts);
    watches.entrySet().removeIf(watch -> !push(watch.getKey(), watch.getValue()));
  }

  private synchronized void handle(HttpExchange exchange) throws IOException {
    wasContacted = true;
    if (exchange.getRequestURI().getPath().equals("/v1/auth/token")) {
      var request = JSON.readTree(exchange.getRequestBody());
      String issued =
          request.path("tenant").asText() + ":" + request.path("subject_token").asText();
      respond(
          exchange, 200, Map.of("access_token", issued, "token_type", "Bearer", "expires_in", 900));
      return;
    }
    if (exchange.getRequestURI().getPath().equals("/v1/auth/whoami")) {
      respond(exchange, 200, Map.of("tenant", "production"));
      return;
    }
    String prefix =
        exchange.getRequestURI().getQuery().replaceFirst(".*(?:prefix|start)=([^&]*).*", "$1");
    if (!("Bearer " + token).equals(exchange.getRequestHeaders().getFirst("Authorization"))) {
      respond(exchange, 401, Map.of("code", "unauthenticated", "detail", "unknown token"));
    } else if (!prefix.startsWith(readable)) {
      respond(exchange, 403, Map.of("code", "permission_denied", "detail", "no right to read"));
    } else if (exchange.getRequestURI().getPath().equals("/v1/watch")) {
      exchange.sendResponseHeaders(200, 0);
      if (push(exchange, prefix)) {
        watches.put(exchange, prefix);
      }
    } else {
      respond(exchange, 200, Map.of("items", records(prefix), "revisions", Map.of("g1", 1)));
    }
  }

  /** Sends all keys of the prefix; returns false if the client has disconnected. */
  private boolean push(HttpExchange watch, String prefix) {
    try {
      var deletes =
          deleted.stream()
              .filter(key -> key.startsWith(prefix))
              .map(key -> Map.of("type", "delete", "key", key));
      send(
          watch,
          "change",
          Map.of("changes", Stream.concat(records(prefix).stream(), deletes).toList()));
      send(watch, "progress", Map.of("state", "current", "data_id", "x"));
      return true;
    } catch (IOException e) {
      return false;
    }
  }

  private List<Map<String, String>> records(String prefix) {
    return keys.keySet().stream()
        .filter(key -> key.startsWith(prefix))
        .map(key -> Map.of("type", "put", "key", key, "value", keys.get(key)))
        .toList();
  }

  private static void send(HttpExchange watch, String event, Object data) throws IOException {
    String text =
        "id: g1:1\nevent: %s\ndata: %s\n\n".formatted(event, JSON.writeValueAsString(data));
    watch.getResponseBody().write(text.getBytes(UTF_8));
    watch.getResponseBody().flush();
  }

  private static void respond(HttpExchange exchange, int status, Object body) throws IOException {
    try (exchange) {
      exchange.sendResponseHeaders(status, 0);
      exchange.getResponseBody().write(JSON.writeValueAsBytes(body));
    }
  }

  @Override
  public void close() {
    server.stop(0);
  }
}
