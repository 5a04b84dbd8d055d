package io.quorate.storage.backup;

import io.quorate.proto.kv.RevertEffect;
import io.quorate.storage.apply.StoreKeys;
import io.quorate.storage.backup.WriteBatch.Destination;
import io.quorate.storage.mvcc.Version;
import org.jspecify.annotations.Nullable;

/**
 * A key that differs between the two states of a revert.
 *
 * @param since the owner's revision after which any change of the key is kept
 * @param hasChanged whether a client has changed the key before that, in its former group
 */
record KeyDifference(
    Destination shard,
    byte[] key,
    RevertEffect effect,
    @Nullable Version wanted,
    @Nullable Version replaced,
    long since,
    boolean hasChanged) {

  KeyDifference changed() {
    return new KeyDifference(shard, key, effect, wanted, replaced, since, true);
  }

  byte[] storeKey() {
    return StoreKeys.of(shard.tenantId(), shard.shard(), key);
  }

  long addedBytes() {
    return bytes(wanted) - bytes(replaced);
  }

  /** The size of both versions. */
  long bytes() {
    return bytes(wanted) + bytes(replaced);
  }

  private long bytes(@Nullable Version version) {
    return version == null ? 0 : key.length + version.value().length;
  }
}
