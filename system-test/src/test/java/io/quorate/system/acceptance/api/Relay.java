package io.quorate.system.acceptance.api;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** A TCP proxy in front of a storage node or a gateway that can drop its responses. */
final class Relay implements AutoCloseable {
  private final ServerSocket listening = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
  private final List<Socket> sockets = new CopyOnWriteArrayList<>();
  private final String nodeHost;
  private final int nodePort;
  private volatile boolean swallows;

  Relay(String nodeAddress) throws IOException {
    int colon = nodeAddress.lastIndexOf(':');
    this.nodeHost = nodeAddress.substring(0, colon);
    this.nodePort = Integer.parseInt(nodeAddress.substring(colon + 1));
    run(this::accept);
  }

  String address() {
    return "127.0.0.1:" + listening.getLocalPort();
  }

  void swallow(boolean answers) {
    swallows = answers;
  }

  /** Cuts all connections. */
  void cut() throws IOException {
    for (Socket socket : sockets) {
      socket.close();
    }
    sockets.clear();
  }

  private interface Pump {
    void run() throws IOException;
  }

  private static void run(Pump pump) {
    Thread thread =
        new Thread(() -> {
          try {
            pump.run();
          } catch (IOException closed) {
            // One side has gone, and the other one goes with it.
          }
        });
    thread.setDaemon(true);
    thread.start();
  }

  private void accept() throws IOException {
    while (true) {
      Socket client = listening.accept();
      Socket node = new Socket(nodeHost, nodePort);
      sockets.add(client);
      sockets.add(node);
      run(() -> copy(client, node, false));
      run(() -> copy(node, client, true));
    }
  }

  private void copy(Socket from, Socket to, boolean answers) throws IOException {
    byte[] buffer = new byte[1 << 16];
    try (from;
        to) {
      InputStream in = from.getInputStream();
      OutputStream out = to.getOutputStream();
      for (int read = in.read(buffer); read >= 0; read = in.read(buffer)) {
        if (!(answers && swallows)) {
          out.write(buffer, 0, read);
          out.flush();
        }
      }
    }
  }

  @Override
  public void close() throws IOException {
    listening.close();
    cut();
  }
}
