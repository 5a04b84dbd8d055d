package io.quorate.testreport;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.ArrayDeque;
import java.util.Queue;

/**
 * Loopback ports for servers that start later, or that stop and start again. Tests of other modules
 * run at the same time, and could take a port that is merely free.
 *
 * <p>A reservation is a bound socket that does not listen. Linux lets a server bind the same port,
 * but does not hand it out as a free one. Other systems would reject the server, so there the port
 * is not reserved. Thread-safe.
 */
public final class ReservedPort {
  /** A reservation ends after this many later ones. */
  private static final int MAX_RESERVATIONS = 256;

  private static final Queue<Socket> RESERVATIONS = new ArrayDeque<>();

  private ReservedPort() {}

  /** Reserves a port. Connections to it are refused until a server listens. */
  public static synchronized int next() {
    try {
      Socket socket = new Socket();
      RESERVATIONS.add(socket);
      bind(socket, 0);
      int port = socket.getLocalPort();
      if (RESERVATIONS.size() > MAX_RESERVATIONS
          || !"Linux".equals(System.getProperty("os.name"))) {
        RESERVATIONS.remove().close();
      }
      return port;
    } catch (IOException e) {
      throw new UncheckedIOException("can't reserve a loopback port", e);
    }
  }

  /** Whether a server still listens on the port, so that no other can. */
  public static boolean isInUse(int port) {
    try (Socket socket = new Socket()) {
      bind(socket, port);
      return false;
    } catch (BindException inUse) {
      return true;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static void bind(Socket socket, int port) throws IOException {
    socket.setReuseAddress(true);
    socket.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
  }
}
