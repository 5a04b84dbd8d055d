package io.quorate.runtime.guard;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServer;
import io.vertx.core.http.HttpServerOptions;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class PortGuardTest {
  private final Vertx vertx = Vertx.vertx();
  private final List<Socket> sockets = new ArrayList<>();
  private final HttpServer server =
      new PortGuard(new PortGuard.Bounds(3, 2, 200_000, 600_000, 600_000))
          .listen(
              vertx.createHttpServer(new HttpServerOptions().setHost("127.0.0.1").setPort(0)),
              connection -> {},
              request -> {
                GuardedConnection.of(request.connection()).authenticated();
                request.response().end("!");
              })
          .await();

  @AfterEach
  void close() throws IOException {
    for (Socket socket : sockets) {
      socket.close();
    }
    vertx.close().await();
  }

  private Socket connect() throws IOException {
    Socket socket = new Socket(InetAddress.getLoopbackAddress(), server.actualPort());
    socket.setSoTimeout(60_000);
    sockets.add(socket);
    return socket;
  }

  private static Socket served(Socket socket) throws IOException {
    socket.getOutputStream().write("GET / HTTP/1.1\r\nHost: a\r\n\r\n".getBytes(UTF_8));
    for (int next = 0; next != '!'; next = socket.getInputStream().read()) {
      assertThat(next).isNotNegative();
    }
    return socket;
  }

  @Test
  void strangersGiveTheirConnectionsUpAndSignedInClientsDoNot() throws IOException {
    Socket known = served(connect());
    List<Socket> strangers = List.of(connect(), connect());

    served(connect());
    served(connect());

    for (Socket stranger : strangers) {
      assertThat(stranger.getInputStream().read()).isEqualTo(-1);
    }
    assertThat(connect().getInputStream().read()).as("beyond the limit").isEqualTo(-1);
    served(known);
  }

  @Test
  void theLargestHolderIsEvicted() throws IOException {
    Socket small = connect();
    Socket large = connect();
    large.getOutputStream().write(("GET / HTTP/1.1\r\n" + "x:v\r\n".repeat(1_600)).getBytes(UTF_8));

    assertThat(large.getInputStream().read()).isEqualTo(-1);
    served(small);
  }
}
