package io.quorate.model.catalog;

import io.quorate.internal.v1.SigningKeyRecord;
import java.util.Collection;

/**
 * Rotation schedule of the keys that sign tokens: each signs from its start until that of the next.
 * Gateways choose the key by it, and nodes remove expired keys. Pure.
 */
public final class SigningPeriods {
  private SigningPeriods() {}

  /** When a key begins to sign. Keys created by older versions sign from their creation. */
  public static long beginMs(SigningKeyRecord key) {
    return Math.max(key.getCreatedAtMs(), key.getSignsFromMs());
  }

  /** When the next key begins to sign; {@link Long#MAX_VALUE} when there is none. */
  public static long endMs(SigningKeyRecord key, Collection<SigningKeyRecord> keys) {
    long begin = beginMs(key);
    return keys.stream()
        .mapToLong(SigningPeriods::beginMs)
        .filter(other -> other > begin)
        .min()
        .orElse(Long.MAX_VALUE);
  }
}
