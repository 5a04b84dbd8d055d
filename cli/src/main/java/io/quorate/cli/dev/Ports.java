package io.quorate.cli.dev;

import io.quorate.proto.config.HostPort;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.IntSupplier;

/**
 * Allocates free loopback ports.
 *
 * <p>Ports are below the ephemeral range, so that an outgoing connection can't take one between
 * restarts. They are random, so that clusters created concurrently rarely collide.
 */
final class Ports implements IntSupplier {
  private static final String LOOPBACK = "127.0.0.1";
  private static final int FIRST = 20_000;
  private static final int LAST = 32_000;
  private static final int ATTEMPTS = 1_000;

  private final Set<Integer> given;

  /**
   * Creates the allocator for one start of a cluster.
   *
   * @param assigned ports that are never allocated, although their servers may not listen yet
   */
  Ports(Set<Integer> assigned) {
    this.given = new HashSet<>(assigned);
  }

  @Override
  public int getAsInt() {
    for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
      int port = ThreadLocalRandom.current().nextInt(FIRST, LAST);
      if (isFree(LOOPBACK + ":" + port) && given.add(port)) {
        return port;
      }
    }
    throw new IllegalStateException("no free port between " + FIRST + " and " + LAST);
  }

  /** Returns the address if it is free, otherwise the same host with a free port. */
  String free(String address) {
    return isFree(address)
        ? address
        : new HostPort(HostPort.parse(address).host(), getAsInt()).toString();
  }

  static boolean isFree(String address) {
    HostPort wanted = HostPort.parse(address);
    try (ServerSocket socket =
        new ServerSocket(wanted.port(), 1, InetAddress.getByName(wanted.host()))) {
      return socket.isBound();
    } catch (IOException e) {
      // Any bind failure means that the address is not usable.
      return false;
    }
  }
}
