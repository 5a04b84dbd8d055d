package io.quorate.gateway.scan;

import io.quorate.gateway.data.DataPlane;
import io.quorate.gateway.http.LineResponse;
import io.quorate.gateway.json.JsonWriter;
import io.quorate.proto.op.Entry;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;

/** A page as NDJSON, read in chunks while it is sent. For one request, on its event loop. */
final class LineStream {
  private static final int CHUNK_ROWS = 512;
  private static final long CHUNK_BYTES = 256 << 10;

  /** After this time the page ends with a token, so that an unread scan does not run forever. */
  private static final long STREAM_NANOS = 30_000_000_000L;

  private final Scanner scanner;
  private final DataPlane plane;
  private final long endNanos;
  private final Runnable access;
  private int left;

  /**
   * Creates the stream without reading anything.
   *
   * @param access throws when the client may not read the range any more
   */
  LineStream(DataPlane plane, Scanner scanner, int limit, Runnable access) {
    this.scanner = scanner;
    this.left = limit;
    this.plane = plane;
    this.access = access;
    this.endNanos = plane.nanoTime() + STREAM_NANOS;
  }

  Future<LineResponse.Piece> next() {
    access.run();
    Scanner.Budget budget =
        new Scanner.Budget(Math.min(left, CHUNK_ROWS), CHUNK_BYTES, endNanos, plane.timeoutNanos());
    return scanner
        .next(budget)
        .compose(chunk -> plane.toSerialize(scanner.tenantId(), chunk.rows(), chunk))
        .map(this::piece);
  }

  private LineResponse.Piece piece(Scanner.Chunk chunk) {
    left -= chunk.rows().size();
    boolean last =
        !chunk.more() || chunk.rows().isEmpty() || left == 0 || plane.nanoTime() - endNanos >= 0;
    return new LineResponse.Piece(lines(chunk, last), last);
  }

  private Buffer lines(Scanner.Chunk chunk, boolean last) {
    return JsonWriter.write(
        256 + JsonWriter.estimateBytes(chunk.rows()),
        (out, json) -> {
          for (Entry row : chunk.rows()) {
            out.object(row, !scanner.keysOnly());
            out.newline();
          }
          if (last && chunk.more() && !chunk.rows().isEmpty()) {
            json.writeStartObject();
            json.writeStringField("next_page_token", scanner.pageToken());
            json.writeEndObject();
            out.newline();
          }
        });
  }
}
