package io.quorate.storage.data.group;

import io.quorate.proto.key.KeyPrefix;
import io.quorate.proto.op.Entry;
import io.quorate.proto.op.Keys;
import io.quorate.storage.data.apply.state.StateView;
import io.quorate.storage.data.apply.state.StoreKeys;
import io.quorate.storage.data.mvcc.MvccStore.Change;
import io.quorate.storage.data.mvcc.MvccStore.ChangeBudget;
import io.quorate.storage.data.mvcc.MvccStore.ChangePage;
import io.quorate.storage.data.mvcc.MvccStore.KeyRange;
import io.quorate.storage.data.mvcc.MvccStore.KeyVersion;
import io.quorate.storage.data.mvcc.MvccStore.ScanBudget;
import io.quorate.storage.data.mvcc.RevisionException;
import io.quorate.storage.data.mvcc.Version;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * A view of the group's internal keys at one revision, named as in its transactions. Valid only
 * within one read function.
 */
public record OwnKeys(StateView view) {
  private static final ScanBudget CHUNK = new ScanBudget(1_000, 1 << 20, false, false);

  private static final ChangeBudget CHANGES = new ChangeBudget(50_000, 16 << 20, 0);

  /** The store keys of the names that begin with some prefixes. */
  public static List<KeyRange> ranges(List<String> prefixes) {
    return prefixes.stream()
        .map(prefix -> StoreKeys.ownKey(prefix.getBytes(StandardCharsets.UTF_8)))
        .map(start -> new KeyRange(start, KeyPrefix.end(start)))
        .toList();
  }

  public long revision() {
    return view.position().revision();
  }

  public Optional<Entry> get(byte[] key) {
    Version version = view.get(StoreKeys.ownKey(key), revision());
    return Optional.ofNullable(version).map(found -> found.entry(key, 0));
  }

  /** Whether any key but one may have changed after a revision. */
  public boolean mayHaveChangedBesides(byte[] key, long after) {
    byte[] ignored = StoreKeys.ownKey(key);
    byte[] first = StoreKeys.ownKey(new byte[0]);
    return view.mayHaveChanged(
        List.of(
            new KeyRange(first, ignored),
            new KeyRange(Keys.successor(ignored), KeyPrefix.end(first))),
        after);
  }

  /**
   * The changes of a range after a revision, up to this view; empty if the history lacks them or
   * they are too many.
   */
  public Optional<List<Change>> changes(byte[] start, byte[] end, long after) {
    if (after >= revision()) {
      return after == revision() ? Optional.of(List.of()) : Optional.empty();
    }
    try {
      ChangePage page =
          view.changes(
              List.of(new KeyRange(StoreKeys.ownKey(start), StoreKeys.ownKey(end))),
              after,
              CHANGES);
      return page.upTo() < revision()
          ? Optional.empty()
          : Optional.of(
              page.changes().stream().filter(change -> change.revision() <= revision()).toList());
    } catch (RevisionException compacted) {
      return Optional.empty();
    }
  }

  /**
   * Keys in ascending order.
   *
   * @param start inclusive
   * @param end exclusive
   */
  public List<Entry> list(byte[] start, byte[] end, int limit) {
    ShardCursor cursor =
        new ShardCursor(view, revision(), StoreKeys.ownKey(start), StoreKeys.ownKey(end), CHUNK);
    List<Entry> entries = new ArrayList<>();
    for (KeyVersion row = cursor.peek();
        row != null && entries.size() < limit;
        row = cursor.peek()) {
      entries.add(row.version().entry(StoreKeys.keyOf(row.key()), 0));
      cursor.advance();
    }
    return entries;
  }
}
