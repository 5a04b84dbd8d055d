package io.quorate.gateway.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.admin.BackupInfo;
import io.quorate.client.admin.BackupRequests.ListBackups;
import io.quorate.gateway.admin.action.ActionRoutes;
import io.quorate.gateway.auth.Access;
import io.quorate.gateway.fake.RoutedServer;
import io.quorate.gateway.fake.TestCatalogs;
import io.quorate.proto.auth.Role;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServer;
import io.vertx.core.http.HttpServerOptions;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** An action that takes longer than the idle timeout of its HTTP/1.1 connection. */
final class SlowActionTest {
  private static final int IDLE_TIMEOUT_MS = 1_500;

  @AutoClose private final Vertx vertx = Vertx.vertx();

  @Test
  void theIdleTimeoutClosesTheConnectionOnlyAfterTheResponse() throws IOException {
    Access access = new Access(authorization -> TestCatalogs.principal(1, "t", Set.of(Role.ADMIN)));
    HttpServer server =
        RoutedServer.start(
            vertx,
            new HttpServerOptions()
                .setIdleTimeout(IDLE_TIMEOUT_MS)
                .setIdleTimeoutUnit(TimeUnit.MILLISECONDS),
            router ->
                new ActionRoutes(router, access, null, null, () -> {})
                    .serve(
                        ListBackups.class,
                        call -> vertx.timer(2 * IDLE_TIMEOUT_MS).map(List.<BackupInfo>of())));

    try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), server.actualPort())) {
      socket.setSoTimeout(30_000);
      socket
          .getOutputStream()
          .write(
              "GET /admin/v1/backups HTTP/1.1\r\nHost: localhost\r\nAuthorization: Bearer a\r\n\r\n"
                  .getBytes(StandardCharsets.UTF_8));
      assertThat(new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8))
          .startsWith("HTTP/1.1 200");
    }
  }
}
