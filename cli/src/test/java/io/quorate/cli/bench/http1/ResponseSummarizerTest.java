package io.quorate.cli.bench.http1;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpResponseDecoder;
import io.netty.util.ReferenceCountUtil;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ResponseSummarizerTest {
  private static final String ANSWERS =
      """
      HTTP/1.1 201 Created
      etag: "7"
      content-length: 0

      HTTP/1.1 200 OK
      Content-Type: application/octet-stream
      Content-Length:   5

      hello\
      HTTP/1.1 200 OK
      transfer-encoding: chunked

      5;ext=1
      abcde
      a
      0123456789
      0
      trailer: x

      HTTP/1.1 100 Continue

      HTTP/1.1 204 No Content
      connection: close

      HTTP/1.1 503 Service Unavailable
      content-length: 21

      {"code":"overloaded"}\
      """
          .replace("\n", "\r\n");

  private static final List<String> READ =
      List.of(
          "201, 0 bytes, '', false",
          "200, 5 bytes, '', false",
          "200, 15 bytes, '', false",
          "204, 0 bytes, '', true",
          "503, 21 bytes, '{\"code\":\"overloaded\"}', false");

  private final ResponseSummarizer reader = new ResponseSummarizer();
  private final EmbeddedChannel decoder = new EmbeddedChannel(new HttpResponseDecoder());

  private List<String> read(String... pieces) throws IOException {
    List<String> read = new ArrayList<>();
    for (String piece : pieces) {
      decoder.writeInbound(Unpooled.copiedBuffer(piece, StandardCharsets.ISO_8859_1));
      for (HttpObject part; (part = decoder.readInbound()) != null; ) {
        HttpSummary answer = reader.read(part);
        if (answer != null) {
          read.add(
              "%s, %s bytes, '%s', %s"
                  .formatted(
                      answer.status(), answer.bodyBytes(), answer.errorText(), reader.isClosing()));
        }
        ReferenceCountUtil.release(part);
      }
    }
    return read;
  }

  @Test
  void readsAnswersInOnePiece() throws IOException {
    assertThat(read(ANSWERS)).isEqualTo(READ);
  }

  @Test
  void readsThemSplitAnywhere() throws IOException {
    for (int at = 1; at < ANSWERS.length(); at++) {
      assertThat(read(ANSWERS.substring(0, at), ANSWERS.substring(at)))
          .as("split at %d", at)
          .isEqualTo(READ);
    }
    assertThat(read(ANSWERS.split(""))).isEqualTo(READ);
  }

  @Test
  void keepsTheBeginningOfALongErrorOnly() throws IOException {
    String text = "x".repeat(10_000);
    assertThat(read("HTTP/1.1 500 Oops\r\ncontent-length: 10000\r\n\r\n" + text))
        .containsExactly("500, 10000 bytes, '" + text.substring(0, 512) + "', false");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"SSH-2.0-OpenSSH_9.2\r\n", "HTTP/1.1 200 OK\r\ncontent-length: many\r\n\r\n"})
  void refusesWhatIsNoHttp(String answer) {
    assertThatThrownBy(() -> read(answer)).isInstanceOf(IOException.class);
  }

  @Test
  void refusesALineWithoutAnEnd() {
    assertThatThrownBy(() -> read("x".repeat(20_000))).isInstanceOf(IOException.class);
  }
}
