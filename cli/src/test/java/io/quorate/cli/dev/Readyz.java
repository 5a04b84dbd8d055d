package io.quorate.cli.dev;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Health ports of a cluster whose processes do nothing: bound once the processes were started, and
 * ready after a replay of the log that advances all the time. They also issue join tokens.
 */
final class Readyz implements AutoCloseable {
  private static final int ENTRIES = 1_000;

  private final DevLayout layout;
  private final long replayNanos;
  private final List<HttpServer> servers = new ArrayList<>();
  private final Thread binder = new Thread(this::bind, "readyz");
  private volatile long begunNanos;
  private volatile boolean ready;
  private volatile boolean closed;

  Readyz(Path directory, long replayNanos) {
    this.layout = new DevLayout(directory);
    this.replayNanos = replayNanos;
    binder.start();
  }

  /** Whether anybody was sent a reply that says so. */
  boolean isReady() {
    return ready;
  }

  private void bind() {
    try {
      while (!RunningCluster.read(layout.clusterFile()).alive(Topology.GATEWAY)) {
        if (closed) {
          return;
        }
        TimeUnit.MILLISECONDS.sleep(5);
      }
      begunNanos = System.nanoTime();
      Topology topology = new Configs(layout).read().orElseThrow();
      for (Topology.Service node : topology.nodes()) {
        bind(node.metrics());
      }
      bind(topology.gateway().address());
    } catch (IOException e) {
      throw new java.io.UncheckedIOException(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void bind(String address) throws IOException {
    int port = Integer.parseInt(address.substring(address.lastIndexOf(':') + 1));
    HttpServer server =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), 0);
    server.createContext("/readyz", this::handle);
    server.createContext(
        "/v1/auth/login",
        exchange ->
            json(
                exchange, "{\"access_token\":\"t\",\"token_type\":\"Bearer\",\"expires_in\":900}"));
    server.createContext(
        "/admin/v1/join-tokens",
        exchange -> json(exchange, "{\"token\":\"t\",\"expires_at\":\"2100-01-01T00:00:00Z\"}"));
    server.start();
    servers.add(server);
  }

  private static void json(HttpExchange exchange, String text) throws IOException {
    exchange.getRequestBody().readAllBytes();
    byte[] body = text.getBytes(StandardCharsets.UTF_8);
    exchange.getResponseHeaders().add("Content-Type", "application/json");
    exchange.sendResponseHeaders(200, body.length);
    exchange.getResponseBody().write(body);
    exchange.close();
  }

  private void handle(HttpExchange exchange) throws IOException {
    long elapsed = System.nanoTime() - begunNanos;
    boolean done = elapsed >= replayNanos;
    ready |= done;
    String text =
        done
            ? "ok\n"
            : "[+] running: running\n[-] replay: applied %s of %s entries\nnot ready\n"
                .formatted(elapsed * ENTRIES / replayNanos, ENTRIES);
    byte[] body = text.getBytes(StandardCharsets.UTF_8);
    exchange.sendResponseHeaders(done ? 200 : 503, body.length);
    exchange.getResponseBody().write(body);
    exchange.close();
  }

  @Override
  public void close() {
    closed = true;
    try {
      binder.join();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    servers.forEach(server -> server.stop(0));
  }
}
