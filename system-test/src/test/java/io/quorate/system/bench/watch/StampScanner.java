package io.quorate.system.bench.watch;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.Arrays;

/**
 * Finds stamps in streams of bytes that come in pieces. A watcher of many must cost little, so it
 * does not parse what is around them. For one event loop.
 */
final class StampScanner {
  private static final int PIECE_BYTES = 64 << 10;
  private static final byte[] NOTHING = {};

  private final Arrivals arrivals;

  /** Of each watcher, a stamp's beginning at the end of its last piece. */
  private final byte[][] carried;

  /**
   * What is looked at, copied out of whatever it came in: to look at each byte where it is costs
   * more, above all when streams of several protocols come in buffers of several kinds.
   */
  private final ByteBuf piece = Unpooled.buffer(PIECE_BYTES + Stamp.BYTES);

  StampScanner(int watchers, Arrivals arrivals) {
    this.arrivals = arrivals;
    this.carried = new byte[watchers][];
    Arrays.fill(carried, NOTHING);
  }

  /** Reads what came for a watcher; leaves its indices alone. */
  void scan(int watcher, ByteBuf in, int from, int to, long now) {
    piece.clear().writeBytes(carried[watcher]).writeBytes(in, from, to - from);
    carried[watcher] = NOTHING;
    byte[] bytes = piece.array();
    int end = piece.writerIndex();
    int mark = piece.indexOf(0, end, Stamp.MARK);
    while (mark >= 0) {
      if (end - mark < Stamp.BYTES) {
        carried[watcher] = Arrays.copyOfRange(bytes, mark, end);
        return;
      }
      int next = mark + 1;
      if (Stamp.isAt(bytes, mark)) {
        arrivals.arrived(watcher, Stamp.number(bytes, mark), now - Stamp.sentNanos(bytes, mark));
        next = mark + Stamp.BYTES;
      }
      mark = piece.indexOf(next, end, Stamp.MARK);
    }
  }
}
