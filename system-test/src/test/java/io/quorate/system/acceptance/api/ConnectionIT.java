package io.quorate.system.acceptance.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.system.harness.DevCluster;
import io.quorate.system.harness.SharedCluster;
import io.quorate.system.harness.http.HttpConnection;
import io.quorate.system.harness.http.Response;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Oversized and pipelined requests on one HTTP/1.1 connection. */
@Order(11)
@ExtendWith(SharedCluster.class)
final class ConnectionIT {
  private static final String KEY = "/v1/kv/connection/a";

  private final DevCluster cluster;
  @AutoClose private final HttpConnection connection;

  ConnectionIT(DevCluster cluster) {
    this.cluster = cluster;
    this.connection = HttpConnection.judged(cluster.url(), 10_000);
  }

  private String head(String requestLine, String... lines) throws IOException {
    return requestLine
        + "\r\nHost: localhost\r\nAuthorization: "
        + cluster.session().authorization()
        + "\r\n"
        + String.join("\r\n", lines)
        + (lines.length == 0 ? "\r\n" : "\r\n\r\n");
  }

  private void write(String text) throws IOException {
    connection.write(text.getBytes(StandardCharsets.ISO_8859_1));
  }

  @Test
  void expectContinueWithTooMuchIsRefusedBeforeTheBody() throws IOException {
    write(head("PUT " + KEY + " HTTP/1.1", "Content-Length: 9000000", "Expect: 100-continue"));
    assertThat(connection.read(false).status()).isEqualTo(413);
  }

  @Test
  void chunksBeyondTheLimitAreRefused() throws IOException {
    String token = cluster.session().authorization();
    String key = KEY + System.nanoTime();
    write(head("PUT " + key + " HTTP/1.1", "Transfer-Encoding: chunked"));
    String chunk = "10000\r\n" + "x".repeat(0x10000) + "\r\n";
    try {
      for (int i = 0; i < 30; i++) {
        write(chunk);
      }
      write("0\r\n\r\n");
      assertThat(connection.read(false).status()).isEqualTo(413);
    } catch (IOException e) {
      // Refused while it was being sent; the answer may be lost with the reset.
      assertThat(e).hasMessageMatching("(?i).*(reset|broken pipe|closed|ended).*");
      connection.close();
    }
    try (HttpConnection other = HttpConnection.judged(cluster.url(), 10_000)) {
      Response read = other.send("GET", key, new byte[0], "Authorization", token);
      assertThat(read.status()).isEqualTo(404);
    }
  }

  @Test
  void requestsSentAheadAreAnsweredInOrder() throws IOException {
    String put = head("PUT " + KEY + " HTTP/1.1", "Content-Length: 1");
    String get = head("GET " + KEY + " HTTP/1.1");
    write(put + "1" + get + put + "2" + get);
    assertThat(connection.read(false).status()).isIn(200, 201);
    assertThat(connection.read(false).text()).isEqualTo("1");
    assertThat(connection.read(false).status()).isEqualTo(200);
    assertThat(connection.read(false).text()).isEqualTo("2");
  }
}
