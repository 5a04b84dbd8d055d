package io.quorate.system.bench.neighbours;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.function.Consumer;

/**
 * Counts a text in a body that arrives in parts. Parsing large responses would take CPU time from
 * the servers, and keeping them would add garbage collections to the quiet tenant's latency. After
 * a mismatch, only the current byte can begin a match, which is enough for members of JSON.
 */
final class MarkerCounter implements Consumer<byte[]> {
  private final byte[] marker;
  private int matched;
  private long count;

  MarkerCounter(String marker) {
    this.marker = marker.getBytes(UTF_8);
  }

  @Override
  public void accept(byte[] part) {
    for (byte next : part) {
      if (next != marker[matched]) {
        matched = next == marker[0] ? 1 : 0;
      } else if (++matched == marker.length) {
        matched = 0;
        count++;
      }
    }
  }

  long count() {
    return count;
  }
}
