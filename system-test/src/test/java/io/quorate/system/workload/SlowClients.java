package io.quorate.system.workload;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Clients that hold what they can for as long as they can: some send their request's head a byte a
 * second, some its body, some read no answer. Whoever is thrown out comes again. One thread for
 * all.
 */
public final class SlowClients implements AutoCloseable {
  public static final String LARGE_KEY = "large";
  public static final int LARGE_BYTES = 1 << 20;

  private static final int BODY_BYTES = 256 << 10;
  private static final int BODY_STEP_BYTES = 1 << 10;
  private static final int RECEIVE_BYTES = 4 << 10;
  private static final int CONNECT_MS = 2_000;

  /** Each client does something once a second, and not all at the same time. */
  private static final int TURNS = 100;

  private static final int TURN_MS = 1_000 / TURNS;

  private final InetSocketAddress gateway;
  private final String head;
  private final List<Client> clients = new ArrayList<>();
  private final CountDownLatch allCame = new CountDownLatch(1);
  private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor();
  private int turn;

  private enum Kind {
    HEAD,
    BODY,
    READER
  }

  private static final class Client {
    final Kind kind;
    @Nullable Socket socket;

    Client(Kind kind) {
      this.kind = kind;
    }
  }

  public SlowClients(URI gateway, TenantLoad tenant, int count) {
    this.gateway = new InetSocketAddress(InetAddress.getLoopbackAddress(), gateway.getPort());
    this.head =
        " HTTP/1.1\r\nHost: %s\r\nAuthorization: %s\r\n"
            .formatted(gateway.getAuthority(), tenant.authorization());
    for (int i = 0; i < count; i++) {
      clients.add(new Client(Kind.values()[i % Kind.values().length]));
    }
    ScheduledFuture<?> _ =
        thread.scheduleWithFixedDelay(this::step, 0, TURN_MS, TimeUnit.MILLISECONDS);
  }

  /** Returns when each of them has come once. */
  public void awaitAll() throws InterruptedException {
    if (!allCame.await(1, TimeUnit.MINUTES)) {
      throw new IllegalStateException("slow clients do not come");
    }
  }

  private void step() {
    for (int i = turn; i < clients.size(); i += TURNS) {
      Client client = clients.get(i);
      try {
        step(client);
      } catch (IOException e) {
        close(client); // Thrown out, or not let in: again in a second.
      }
    }
    turn = (turn + 1) % TURNS;
    if (turn == 0) {
      allCame.countDown();
    }
  }

  private void step(Client client) throws IOException {
    if (client.socket == null) {
      Socket socket = new Socket();
      client.socket = socket;
      socket.setReceiveBufferSize(RECEIVE_BYTES);
      socket.connect(gateway, CONNECT_MS);
      write(socket, opening(client.kind));
    } else if (client.kind == Kind.HEAD) {
      write(client.socket, "x");
    } else if (client.kind == Kind.BODY) {
      write(client.socket, "x".repeat(BODY_STEP_BYTES));
    }
  }

  private String opening(Kind kind) {
    return switch (kind) {
      case HEAD -> "GET /v1/kv/a" + head + "X-Slow: ";
      case BODY -> "PUT /v1/kv/slow" + head + "Content-Length: " + BODY_BYTES + "\r\n\r\n";
      case READER -> ("GET /v1/kv/" + LARGE_KEY + head + "\r\n").repeat(4);
    };
  }

  private static void write(Socket socket, String text) throws IOException {
    socket.getOutputStream().write(text.getBytes(StandardCharsets.ISO_8859_1));
  }

  private static void close(Client client) {
    Socket socket = client.socket;
    client.socket = null;
    if (socket != null) {
      try {
        socket.close();
      } catch (IOException e) {
        // It is gone either way.
      }
    }
  }

  @Override
  public void close() {
    thread.shutdownNow();
    try {
      if (!thread.awaitTermination(1, TimeUnit.MINUTES)) {
        throw new IllegalStateException("slow clients do not end");
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    clients.forEach(SlowClients::close);
  }
}
