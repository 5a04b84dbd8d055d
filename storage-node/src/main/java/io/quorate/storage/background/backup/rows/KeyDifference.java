package io.quorate.storage.background.backup.rows;

import io.quorate.model.kv.RevertEffect;
import io.quorate.storage.background.backup.rows.WriteBatch.Destination;
import io.quorate.storage.data.apply.state.StateView;
import io.quorate.storage.data.apply.state.StoreKeys;
import io.quorate.storage.data.mvcc.Version;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * A key that differs between the two states of a revert or a restore in place.
 *
 * @param since the owner's revision after which any change of the key is kept
 * @param hasChanged whether a client has changed the key before that, in its former group
 */
public record KeyDifference(
    Destination shard,
    byte[] key,
    RevertEffect effect,
    @Nullable Version wanted,
    @Nullable Version replaced,
    long since,
    boolean hasChanged) {

  public KeyDifference changed() {
    return new KeyDifference(shard, key, effect, wanted, replaced, since, true);
  }

  public byte[] storeKey() {
    return StoreKeys.of(shard.tenantId(), shard.shard(), key);
  }

  /** The TTL with which a put gives the key its earlier deadline; 0 if it had none. */
  public long ttlMs(long nowMs) {
    return wanted == null ? 0 : wanted.ttlMs(nowMs);
  }

  /** Whether the key's latest version has the target value and lease, regardless of its author. */
  public boolean isWrittenIn(StateView view) {
    Version latest = view.get(storeKey(), view.position().revision());
    return (wanted == null || latest == null)
        ? wanted == null && latest == null
        : Arrays.equals(wanted.value(), latest.value())
            && wanted.leaseId() == latest.leaseId()
            && wanted.expires() == latest.expires();
  }

  public long addedBytes() {
    return bytes(wanted) - bytes(replaced);
  }

  /** The size of both versions. */
  public long bytes() {
    return bytes(wanted) + bytes(replaced);
  }

  private long bytes(@Nullable Version version) {
    return version == null ? 0 : key.length + version.value().length;
  }
}
