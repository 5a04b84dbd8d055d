package io.quorate.system.etcd;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.system.harness.Await;
import io.quorate.system.harness.BackgroundCommand;
import io.quorate.testreport.ReservedPort;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** A TCP load balancer on loopback with the servers {@code old} and {@code quorate}. */
final class Haproxy implements AutoCloseable {
  private final int port = ReservedPort.next();
  private final int adminPort = ReservedPort.next();
  private final BackgroundCommand process;

  /** Starts it with only {@code old} enabled. */
  Haproxy(Path directory, URI old, URI quorate) throws IOException, InterruptedException {
    String configuration =
        """
        global
          maxconn 2000
          stats socket ipv4@127.0.0.1:%s level admin
        listen etcd
          mode tcp
          bind 127.0.0.1:%s
          timeout connect 5s
          timeout client 1h
          timeout server 1h
          server old %s
          server quorate %s disabled
        """
            .formatted(adminPort, port, old.getAuthority(), quorate.getAuthority());
    Path file = Files.writeString(directory.resolve("haproxy.cfg"), configuration);
    process =
        BackgroundCommand.start(directory, Map.of(), List.of("haproxy", "-f", file.toString()));
    var _ = Await.value("HAProxy listens", Await.PATIENCE, () -> send("show info"));
  }

  URI url() {
    return URI.create("https://127.0.0.1:" + port);
  }

  /** Runs commands of the runtime API that print nothing if they succeed. */
  void run(String commands) throws IOException {
    assertThat(send(commands)).isBlank();
  }

  private String send(String commands) throws IOException {
    try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), adminPort)) {
      socket.getOutputStream().write((commands + "\n").getBytes(UTF_8));
      return new String(socket.getInputStream().readAllBytes(), UTF_8);
    }
  }

  @Override
  public void close() {
    process.close();
  }
}
