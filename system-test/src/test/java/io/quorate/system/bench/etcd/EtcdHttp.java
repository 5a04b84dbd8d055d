package io.quorate.system.bench.etcd;

import io.netty.buffer.ByteBuf;
import io.quorate.cli.bench.http1.HttpSummary;
import io.quorate.cli.bench.http1.HttpTarget;
import io.quorate.cli.bench.workload.KeySpace;
import io.quorate.cli.bench.workload.LoadOperation;
import io.quorate.cli.bench.workload.ValuePool;
import io.quorate.cli.bench.workload.Workload;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import org.jspecify.annotations.Nullable;

/** etcd's JSON gateway: keys and values in base64, as it wants them. For one link. */
public final class EtcdHttp implements HttpTarget {
  /** Different values, encoded once. */
  private static final int VALUES = 64;

  private static final int VALUES_BYTES = 1 << 20;

  private static final byte[] KEY = ascii("{\"key\":\"");
  private static final byte[] VALUE = ascii("\",\"value\":\"");
  private static final byte[] RANGE_END = ascii("\",\"range_end\":\"");
  private static final byte[] END = ascii("\"}");

  private final byte[][] values;
  private final KeySpace keys;
  private final byte[] putHead;
  private final byte[] getHead;
  private final byte[] scanHead;
  private final byte[] scanEnd;
  private final int rows;

  public EtcdHttp(Workload workload, ValuePool pool) {
    this.keys = workload.keySpace();
    this.rows = workload.keySpace().bucketKeys();
    // Large ones would fill the memory: each connection has its own.
    values = new byte[Math.max(2, Math.min(VALUES, VALUES_BYTES / pool.size()))][];
    for (int i = 0; i < values.length; i++) {
      values[i] = Base64.getEncoder().encode(pool.of(i));
    }
    scanEnd = ascii("\",\"limit\":" + rows + "}");
    int keyBytes = encoded(keys.key(0)).length;
    int bucketBytes = encoded(keys.bucket(0)).length;
    putHead =
        head("/v3/kv/put", KEY.length + keyBytes + VALUE.length + values[0].length + END.length);
    getHead = head("/v3/kv/range", KEY.length + keyBytes + END.length);
    scanHead =
        head(
            "/v3/kv/range",
            KEY.length + bucketBytes + RANGE_END.length + bucketBytes + scanEnd.length);
  }

  private static byte[] encoded(byte[] key) {
    return Base64.getEncoder().encode(key);
  }

  private static byte[] head(String path, int length) {
    return ascii(
        "POST %s HTTP/1.1\r\nHost: localhost\r\nContent-Type: application/json\r\nContent-Length: %s\r\n\r\n"
            .formatted(path, length));
  }

  private static byte[] ascii(String text) {
    return text.getBytes(StandardCharsets.US_ASCII);
  }

  @Override
  public void encode(LoadOperation operation, ByteBuf out) {
    switch (operation.kind()) {
      case PUT, INSERT -> {
        byte[] key = encoded(keys.key(operation.key()));
        out.writeBytes(putHead).writeBytes(KEY).writeBytes(key).writeBytes(VALUE);
        out.writeBytes(values[operation.valueAt() % values.length]).writeBytes(END);
      }
      case GET -> {
        byte[] key = encoded(keys.key(operation.key()));
        out.writeBytes(getHead).writeBytes(KEY).writeBytes(key).writeBytes(END);
      }
      case SCAN -> {
        byte[] bucket = keys.bucket(operation.key());
        out.writeBytes(scanHead).writeBytes(KEY).writeBytes(encoded(bucket)).writeBytes(RANGE_END);
        bucket[bucket.length - 1]++;
        out.writeBytes(encoded(bucket)).writeBytes(scanEnd);
      }
    }
  }

  /**
   * etcd answers 200 for what is not there, so the answer must be as long as what was asked for.
   */
  @Override
  public @Nullable String judge(LoadOperation operation, HttpSummary answer) {
    if (answer.status() != 200) {
      return "http_" + answer.status();
    }
    long least =
        switch (operation.kind()) {
          case PUT, INSERT -> 0;
          case GET -> values[0].length;
          case SCAN -> (long) rows * values[0].length;
        };
    return answer.bodyBytes() < least ? "not_found" : null;
  }
}
