package io.quorate.storage.control.job.revert;

import com.google.protobuf.ByteString;
import io.quorate.internal.v1.RevertRead;
import io.quorate.internal.v1.RevertRows;
import io.quorate.storage.background.backup.rows.KeyDifference;
import io.quorate.storage.data.apply.state.StateView;
import io.quorate.storage.data.mvcc.Version;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Marks the keys of a shard that clients changed between the request of a revert and the shard's
 * handover. The moved copy shows that for most keys. Only the former owner knows of a key that was
 * created and deleted again, so keys pass in batches. Blocks; not thread-safe.
 */
final class ChangesBeforeHandover {
  private static final int BATCH_KEYS = 1_000;
  private static final int BATCH_BYTES = 512 << 10;

  private final StateView view;
  private final RevertHistory.Remote remote;
  private final RevertRead replaced;
  private final long sourceRevision;
  private final Consumer<KeyDifference> sink;
  private final List<KeyDifference> batch = new ArrayList<>();
  private long bytes;

  /**
   * @param replaced names the shard's state at the request, in its former group
   * @param sourceRevision that group's revision at the handover
   */
  ChangesBeforeHandover(
      StateView view,
      RevertHistory.Remote remote,
      RevertRead replaced,
      long sourceRevision,
      Consumer<KeyDifference> sink) {
    this.view = view;
    this.remote = remote;
    this.replaced = replaced;
    this.sourceRevision = sourceRevision;
    this.sink = sink;
  }

  void add(KeyDifference key) {
    boolean isSame = revision(view.get(key.storeKey(), key.since())) == revision(key.replaced());
    batch.add(isSame ? key : key.changed());
    bytes += key.bytes();
    if (batch.size() == BATCH_KEYS || bytes >= BATCH_BYTES) {
      flush();
    }
  }

  private static long revision(@Nullable Version version) {
    return version == null ? 0 : version.visibleRevision();
  }

  void flush() {
    Set<ByteString> deletedAgain = deletedAgain();
    for (KeyDifference key : batch) {
      sink.accept(deletedAgain.contains(ByteString.copyFrom(key.key())) ? key.changed() : key);
    }
    batch.clear();
    bytes = 0;
  }

  private Set<ByteString> deletedAgain() {
    RevertRead.Superseded.Builder absent = RevertRead.Superseded.newBuilder();
    batch.stream()
        .filter(key -> key.replaced() == null && !key.hasChanged())
        .forEach(key -> absent.addKeys(ByteString.copyFrom(key.key())));
    if (absent.getKeysCount() == 0) {
      return Set.of();
    }
    return remote
        .read(replaced.toBuilder().setSuperseded(absent.setUpTo(sourceRevision)).build())
        .getRowsList()
        .stream()
        .map(RevertRows.Row::getKey)
        .collect(Collectors.toSet());
  }
}
