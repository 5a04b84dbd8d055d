package io.quorate.cli.bench.http1;

import io.netty.buffer.ByteBuf;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.LastHttpContent;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/** Summarizes responses from their parts; bodies are counted, not stored. Not thread-safe. */
final class ResponseSummarizer {
  private static final int MAX_ERROR_TEXT_BYTES = 512;

  private int status;
  private boolean closing;
  private long bodyBytes;
  private String errorText = "";

  /** The response that ends with this part; null when more parts follow. */
  @Nullable HttpSummary read(HttpObject part) throws IOException {
    if (part.decoderResult().isFailure()) {
      throw new IOException("malformed response", part.decoderResult().cause());
    }
    if (part instanceof HttpResponse head) {
      status = head.status().code();
      closing = !HttpUtil.isKeepAlive(head);
      bodyBytes = 0;
      errorText = "";
    }
    if (part instanceof HttpContent content) {
      ByteBuf bytes = content.content();
      int kept = status < 300 ? 0 : MAX_ERROR_TEXT_BYTES - errorText.length();
      if (kept > 0) {
        int length = Math.min(kept, bytes.readableBytes());
        errorText += bytes.toString(bytes.readerIndex(), length, StandardCharsets.UTF_8);
      }
      bodyBytes += bytes.readableBytes();
    }
    boolean isLast = part instanceof LastHttpContent && status >= 200;
    return isLast ? new HttpSummary(status, bodyBytes, errorText) : null;
  }

  /** Whether the server closes the connection after this response. */
  boolean isClosing() {
    return closing;
  }
}
