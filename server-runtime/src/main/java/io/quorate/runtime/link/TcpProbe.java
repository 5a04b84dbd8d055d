package io.quorate.runtime.link;

import io.quorate.proto.config.HostPort;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.UnknownHostException;
import java.util.Objects;
import java.util.Optional;

/** Checks that an address accepts connections, without sending anything. It blocks. */
public final class TcpProbe {
  private TcpProbe() {}

  /** Why no connection can be opened; empty if one can. */
  public static Optional<String> failure(HostPort address, int timeoutMs) {
    try (Socket socket = new Socket()) {
      socket.connect(new InetSocketAddress(address.host(), address.port()), timeoutMs);
      return Optional.empty();
    } catch (UnknownHostException e) {
      return Optional.of("its name can't be resolved");
    } catch (IOException e) {
      return Optional.of(Objects.toString(e.getMessage(), e.toString()));
    }
  }
}
