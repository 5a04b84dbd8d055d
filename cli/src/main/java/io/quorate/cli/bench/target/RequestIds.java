package io.quorate.cli.bench.target;

import java.util.HexFormat;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Idempotency keys for the writes of one link, about as long as those of real clients: a random
 * link id followed by a counter.
 */
final class RequestIds {
  private final String link = HexFormat.of().toHexDigits(ThreadLocalRandom.current().nextLong());
  private long number;

  String next() {
    return link + HexFormat.of().toHexDigits(number++);
  }
}
