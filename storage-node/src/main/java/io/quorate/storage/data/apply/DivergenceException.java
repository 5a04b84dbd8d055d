package io.quorate.storage.data.apply;

import java.util.Locale;

/** This replica's state differs from the leader's at the same index; it must stop serving. */
public final class DivergenceException extends RuntimeException {
  public DivergenceException(long index, long ours, long leaders) {
    super(
        String.format(
            Locale.ROOT,
            "the state at index %d has checksum %016x here and %016x at the leader",
            index,
            ours,
            leaders));
  }
}
