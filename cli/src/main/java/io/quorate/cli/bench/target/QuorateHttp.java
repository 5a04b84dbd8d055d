package io.quorate.cli.bench.target;

import io.netty.buffer.ByteBuf;
import io.quorate.cli.bench.http1.HttpSummary;
import io.quorate.cli.bench.http1.HttpTarget;
import io.quorate.cli.bench.workload.KeySpace;
import io.quorate.cli.bench.workload.LoadOperation;
import io.quorate.cli.bench.workload.OperationKind;
import io.quorate.cli.bench.workload.ValuePool;
import io.quorate.cli.bench.workload.Workload;
import io.quorate.client.PercentEncoding;
import java.nio.charset.StandardCharsets;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** {@code /v1/kv} of a gateway. */
public final class QuorateHttp implements HttpTarget {
  private static final String CODE = "\"code\":\"";

  private final String authority;
  private final Supplier<String> authorization;
  private final ValuePool values;
  private final @Nullable RequestIds ids;
  private final KeySpace keys;
  private final long leastScanBytes;

  /**
   * Creates the target of one link.
   *
   * @param authorization supplies the header's value for each request
   */
  public QuorateHttp(
      Workload workload, ValuePool values, String authority, Supplier<String> authorization) {
    this.authority = authority;
    this.authorization = authorization;
    this.values = values;
    this.ids = workload.withRequestIds() ? new RequestIds() : null;
    this.keys = workload.keySpace();
    this.leastScanBytes = (long) keys.bucketKeys() * keys.key(0).length;
  }

  @Override
  public void encode(LoadOperation operation, ByteBuf out) {
    switch (operation.kind()) {
      case PUT, INSERT -> {
        String id = ids == null ? "" : "Idempotency-Key: " + ids.next() + "\r\n";
        String target = "/v1/kv/" + PercentEncoding.path(keys.key(operation.key()));
        head("PUT", target, "Content-Length: " + values.size() + "\r\n" + id, out);
        values.write(operation.valueAt(), out);
      }
      case GET -> head("GET", "/v1/kv/" + PercentEncoding.path(keys.key(operation.key())), "", out);
      case SCAN -> {
        String prefix = PercentEncoding.query(keys.bucket(operation.key()));
        int rows = Math.max(1, keys.bucketKeys());
        head("GET", "/v1/kv?prefix=" + prefix + "&limit=" + rows, "", out);
      }
    }
  }

  private void head(String method, String target, String headers, ByteBuf out) {
    out.writeCharSequence(
        method
            + " "
            + target
            + " HTTP/1.1\r\nHost: "
            + authority
            + "\r\nAuthorization: "
            + authorization.get()
            + "\r\n"
            + headers
            + "\r\n",
        StandardCharsets.US_ASCII);
  }

  @Override
  public @Nullable String judge(LoadOperation operation, HttpSummary answer) {
    if (answer.status() < 300) {
      boolean isScan = operation.kind() == OperationKind.SCAN;
      return isScan && answer.bodyBytes() < leastScanBytes ? "rows_missing" : null;
    }
    String text = answer.errorText();
    int at = text.indexOf(CODE);
    int end = at < 0 ? -1 : text.indexOf('"', at + CODE.length());
    return end < 0 ? "http_" + answer.status() : text.substring(at + CODE.length(), end);
  }
}
