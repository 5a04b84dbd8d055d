package io.quorate.system.fault.retries;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.quorate.system.harness.http.HttpConnection;
import io.quorate.system.harness.http.Response;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * An HTTP proxy for requests without a body. Instead of every hundredth response, it closes the
 * client's connection. It keeps the successful responses that it has dropped, so that a judge knows
 * what the client does not. Thread-safe.
 */
final class DroppingProxy implements AutoCloseable {
  static final String KEY_HEADER = "Idempotency-Key";
  static final int TIMEOUT_MS = 60_000;

  private static final int DROP_EVERY = 100;

  private final ServerSocket listening = new ServerSocket(0, 500, InetAddress.getLoopbackAddress());
  private final URI gateway;
  private final AtomicLong responses = new AtomicLong();
  private final Map<String, String> droppedBodies = new ConcurrentHashMap<>();

  DroppingProxy(URI gateway) throws IOException {
    this.gateway = gateway;
    start(this::accept);
  }

  URI url() {
    return URI.create("http://127.0.0.1:" + listening.getLocalPort());
  }

  long dropped() {
    return responses.get() / DROP_EVERY;
  }

  /** The first successful response that was dropped for an idempotency key, which it forgets. */
  @Nullable String takeDropped(String key) {
    return droppedBodies.remove(key);
  }

  private interface Task {
    void run() throws IOException;
  }

  private static void start(Task task) {
    Thread thread =
        new Thread(
            () -> {
              try {
                task.run();
              } catch (IOException closed) {
                // The client sees a closed connection, and retries.
              }
            },
            "proxy");
    thread.setDaemon(true);
    thread.start();
  }

  private void accept() throws IOException {
    while (true) {
      Socket client = listening.accept();
      start(() -> serve(client));
    }
  }

  private void serve(Socket client) throws IOException {
    try (client;
        HttpConnection upstream = new HttpConnection(gateway, TIMEOUT_MS)) {
      client.setTcpNoDelay(true);
      BufferedReader in =
          new BufferedReader(new InputStreamReader(client.getInputStream(), ISO_8859_1));
      StringBuilder head = new StringBuilder();
      String key = "";
      for (String line = in.readLine(); line != null; line = in.readLine()) {
        head.append(line).append("\r\n");
        if (line.startsWith(KEY_HEADER)) {
          key = line.substring(KEY_HEADER.length() + ": ".length());
        } else if (line.isEmpty()) {
          upstream.write(head.toString().getBytes(ISO_8859_1));
          head.setLength(0);
          if (!deliver(upstream.read(false), key, client)) {
            return;
          }
        }
      }
    }
  }

  /** Returns false if it drops the response. */
  private boolean deliver(Response response, String key, Socket client) throws IOException {
    if (responses.incrementAndGet() % DROP_EVERY == 0) {
      if (response.status() < 300) {
        droppedBodies.putIfAbsent(key, response.text());
      }
      return false;
    }
    String body = new String(response.body(), ISO_8859_1);
    String message =
        "HTTP/1.1 " + response.status() + " \r\nContent-Length: " + body.length() + "\r\n\r\n";
    client.getOutputStream().write((message + body).getBytes(ISO_8859_1));
    return true;
  }

  @Override
  public void close() throws IOException {
    listening.close();
  }
}
