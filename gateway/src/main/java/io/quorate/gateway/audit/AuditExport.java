package io.quorate.gateway.audit;

import io.quorate.gateway.audit.AuditReader.Range;
import io.quorate.gateway.http.Exchange;
import io.quorate.gateway.http.LineResponse;
import io.quorate.model.audit.AuditLine;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.List;

/**
 * Streams a range of an audit log as NDJSON, oldest first, with the lines as stored. For one
 * request, on its event loop.
 */
public final class AuditExport {
  private final Exchange exchange;
  private final AuditReader reader;
  private final AuditFilter filter;
  private Range left;
  private long linesLeft;

  /**
   * Creates an export without starting it.
   *
   * @param limit the maximum number of lines
   */
  public AuditExport(
      Exchange exchange, AuditReader reader, AuditFilter filter, Range range, long limit) {
    this.exchange = exchange;
    this.reader = reader;
    this.filter = filter;
    this.left = range;
    this.linesLeft = limit;
  }

  public void start() {
    new LineResponse(exchange, "no-store", this::next).send();
  }

  private Future<LineResponse.Piece> next() {
    long end = Math.min(left.end(), left.first() + AuditReader.PIECE);
    Range piece = new Range(left.tenantId(), left.first(), end);
    left = new Range(left.tenantId(), end, left.end());
    return piece.isEmpty()
        ? Future.succeededFuture(new LineResponse.Piece(Buffer.buffer(), true))
        : reader.lines(piece).map(this::wanted);
  }

  private LineResponse.Piece wanted(List<byte[]> lines) {
    Buffer text = Buffer.buffer();
    for (byte[] line : lines) {
      if (linesLeft > 0 && filter.accepts(AuditLine.read(line))) {
        linesLeft--;
        text.appendBytes(line).appendByte((byte) '\n');
      }
    }
    return new LineResponse.Piece(text, left.isEmpty() || linesLeft == 0);
  }
}
