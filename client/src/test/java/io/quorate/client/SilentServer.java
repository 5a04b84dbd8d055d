package io.quorate.client;

import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/** Takes connections and requests, says a fixed beginning of an answer or nothing, and no more. */
final class SilentServer implements AutoCloseable {
  private final ServerSocket listening = new ServerSocket(0, 200, InetAddress.getLoopbackAddress());
  private final List<Socket> connections = new CopyOnWriteArrayList<>();
  private final BlockingQueue<Socket> accepted = new LinkedBlockingQueue<>();

  SilentServer(String beginning) throws IOException {
    Thread thread =
        new Thread(() -> {
          try {
            while (true) {
              Socket socket = listening.accept();
              connections.add(socket);
              socket.getOutputStream().write(beginning.getBytes(StandardCharsets.US_ASCII));
              accepted.add(socket);
            }
          } catch (IOException closed) {
            // The test is over.
          }
        });
    thread.setDaemon(true);
    thread.start();
  }

  QuorateClient.Builder client() {
    return ScriptedServer.patientClient(URI.create("http://127.0.0.1:" + listening.getLocalPort()));
  }

  /** The next connection that was taken. */
  Socket accepted() throws InterruptedException {
    Socket socket = accepted.poll(60, TimeUnit.SECONDS);
    if (socket == null) {
      throw new IllegalStateException("nobody connected");
    }
    return socket;
  }

  /** Reads what the client sends until it lets go of the connection. */
  static void awaitEnd(Socket socket) throws IOException {
    socket.setSoTimeout(60_000);
    InputStream in = socket.getInputStream();
    byte[] buffer = new byte[1024];
    try {
      while (in.read(buffer) >= 0) {
        // The request.
      }
    } catch (java.net.SocketException reset) {
      // An end too.
    }
  }

  @Override
  public void close() throws IOException {
    listening.close();
    for (Closeable connection : connections) {
      connection.close();
    }
  }
}
