package io.quorate.cli.dev;

import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntSupplier;

/**
 * Free loopback ports that stay reserved until their servers listen, because parallel test runs
 * start many servers at once.
 *
 * <p>A reservation is a bound socket that does not listen. Linux lets a server bind the same port,
 * but does not hand it out as a free one. Other systems would reject the server, so there the port
 * is released at once.
 */
final class ReservedPorts implements IntSupplier, Closeable {
  private final List<Socket> sockets = new ArrayList<>();

  @Override
  public int getAsInt() {
    Socket socket = new Socket();
    sockets.add(socket);
    try {
      socket.setReuseAddress(true);
      socket.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
      if (!"Linux".equals(System.getProperty("os.name"))) {
        socket.close();
      }
      return socket.getLocalPort();
    } catch (IOException e) {
      throw new UncheckedIOException("can't reserve a loopback port", e);
    }
  }

  @Override
  public void close() throws IOException {
    for (Socket socket : sockets) {
      socket.close();
    }
  }
}
