package io.quorate.storage.data.apply.write;

import io.quorate.storage.data.apply.state.StoreKeys;
import io.quorate.storage.data.command.Command.RaiseRevision;
import io.quorate.storage.data.mvcc.MvccStore;
import io.quorate.storage.data.mvcc.MvccStore.KeyVersion;
import io.quorate.storage.data.mvcc.Version;
import java.util.Arrays;
import java.util.function.Consumer;
import java.util.stream.LongStream;

/**
 * Gives new revisions to the keys for which a {@link RaiseRevision} alone is not enough. Values,
 * versions, stamps, TTLs and leases stay.
 *
 * <ul>
 *   <li>The end of a survivor's log may never have been committed. The lost leader then used the
 *       same revisions for other writes, whose ETags must not match these keys.
 *   <li>The create revision of a lock's key is its fencing token. If the lost history released the
 *       lock and passed it on, the old holder would get its old token when it acquires it again.
 * </ul>
 *
 * <p>It reads all keys of the group twice, on the apply thread.
 */
public record KeyRenumbering(MvccStore store, KeyWriter writer) {

  /** Rewrites the keys, and returns the group's new revision. */
  public long apply(RaiseRevision raise) {
    long[] leased = createRevisionsOfLeasedKeys();
    long revision = raise.floor() + leased.length;
    forEachKey(row -> {
      Version old = row.version();
      if (old.leaseId() != 0) {
        int rank = Arrays.binarySearch(leased, old.createRevision());
        rewrite(row, revision, raise.floor() + 1 + rank);
      } else if (old.modRevision() > raise.certainUpTo()) {
        rewrite(row, revision, old.createRevision());
      }
    });
    return revision;
  }

  private long[] createRevisionsOfLeasedKeys() {
    LongStream.Builder revisions = LongStream.builder();
    forEachKey(row -> {
      if (row.version().leaseId() != 0) {
        revisions.add(row.version().createRevision());
      }
    });
    return revisions.build().sorted().distinct().toArray();
  }

  private void forEachKey(Consumer<KeyVersion> sink) {
    StoreKeys.forEach(store, StoreKeys.startOfTenants(), StoreKeys.endOfTenants(), sink);
  }

  private void rewrite(KeyVersion row, long modRevision, long createRevision) {
    Version old = row.version();
    writer.write(
        row.key(),
        old,
        new Version(
            modRevision,
            createRevision,
            old.version(),
            old.expiresAtMs(),
            old.leaseId(),
            0,
            old.stamp(),
            old.value()));
  }
}
