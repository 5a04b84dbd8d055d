package io.quorate.system.harness.net;

import java.util.Locale;

/**
 * How the delay line treats packets. Jitter reorders them.
 *
 * @param delayMs of each packet
 * @param jitterMs the maximum of an additional random delay for each packet
 * @param duplicatePercent of the packets come twice
 */
public record Shape(int delayMs, int jitterMs, int duplicatePercent) {

  @Override
  public String toString() {
    return String.format(
        Locale.ROOT, "%d ms + 0..%d ms, %d %% twice", delayMs, jitterMs, duplicatePercent);
  }
}
