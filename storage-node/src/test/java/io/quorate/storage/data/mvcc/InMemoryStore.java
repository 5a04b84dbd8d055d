package io.quorate.storage.data.mvcc;

import io.quorate.storage.data.mvcc.MvccStore.Change;
import io.quorate.storage.data.mvcc.MvccStore.ChangeBudget;
import io.quorate.storage.data.mvcc.MvccStore.ChangePage;
import io.quorate.storage.data.mvcc.MvccStore.ChangedKeySink;
import io.quorate.storage.data.mvcc.MvccStore.KeyRange;
import io.quorate.storage.data.mvcc.MvccStore.KeySink;
import io.quorate.storage.data.mvcc.MvccStore.KeyVersion;
import io.quorate.storage.data.mvcc.MvccStore.NextVersion;
import io.quorate.storage.data.mvcc.MvccStore.PinnedView;
import io.quorate.storage.data.mvcc.MvccStore.ScanBudget;
import io.quorate.storage.data.mvcc.MvccStores.Row;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/** All versions of each key in one sorted map, newest first, under one lock. */
final class InMemoryStore implements MvccStore {
  private final Set<byte[]> evicted = new TreeSet<>(Arrays::compareUnsigned);

  private final TreeMap<byte[], List<Version>> rows = new TreeMap<>(Arrays::compareUnsigned);
  private final Consumer<Optional<InMemoryStore>> onCheckpoint;
  private Position position = Position.EMPTY;
  private CompactRevisions compact = CompactRevisions.NONE;
  private boolean closed;
  private volatile boolean isDistrusted;
  private volatile @Nullable Saved saved;
  private long keptAfter = Long.MAX_VALUE;

  InMemoryStore(Consumer<Optional<InMemoryStore>> onCheckpoint) {
    this.onCheckpoint = onCheckpoint;
  }

  InMemoryStore(InMemoryStore left, Consumer<Optional<InMemoryStore>> onCheckpoint) {
    this(onCheckpoint);
    left.rows.forEach((key, versions) -> rows.put(key, new ArrayList<>(versions)));
    saved = left.saved;
    position = left.position;
    compact = left.compact;
  }

  synchronized void load(Position at, Iterator<Row> from) {
    byte @Nullable [] last = null;
    while (from.hasNext()) {
      Row row = from.next();
      if (last != null && Arrays.compareUnsigned(last, row.key()) > 0) {
        throw new IllegalArgumentException("rows do not ascend");
      }
      last = row.key();
      rows.computeIfAbsent(row.key(), key -> new ArrayList<>()).addAll(row.versions());
    }
    position = at;
    compact();
  }

  @Override
  public synchronized Position position() {
    open();
    return position;
  }

  @Override
  public synchronized @Nullable Version latest(byte[] key) {
    open();
    return visible(rows.get(key), Long.MAX_VALUE);
  }

  @Override
  public synchronized List<KeyVersion> latest(byte[] start, byte[] end, int limit) {
    open();
    return collect(
        start, end, Long.MAX_VALUE, new ScanBudget(limit, Integer.MAX_VALUE, false, false));
  }

  @Override
  public List<KeyVersion> latestWithoutValues(byte[] start, byte[] end, int limit) {
    return latest(start, end, limit).stream()
        .map(row -> new KeyVersion(row.key(), row.version().withoutValue()))
        .toList();
  }

  @Override
  public synchronized void put(byte[] key, @Nullable Version previous, Version next) {
    open();
    if (previous == null && next.isDeleted()) {
      return;
    }
    if (previous != null && previous.modRevision() >= next.modRevision()) {
      throw new IllegalArgumentException("revision " + next.modRevision() + " is not a new one");
    }
    rows.computeIfAbsent(key, k -> new ArrayList<>()).add(0, next);
  }

  @Override
  public void putSorted(List<byte[]> keys, NextVersion versions) {
    for (byte[] key : keys) {
      Version previous = latest(key);
      Version next = versions.of(key, previous);
      if (next != null) {
        put(key, previous, next);
      }
    }
  }

  @Override
  public synchronized void publish(Position next) {
    open();
    position = next;
    compact();
  }

  @Override
  public synchronized @Nullable Version get(byte[] key, long revision) {
    check(revision, compact.of(Keyspaces.of(key)));
    requireCached(key);
    return visible(rows.get(key), revision);
  }

  @Override
  public synchronized List<KeyVersion> scan(
      byte[] start, byte[] end, long revision, ScanBudget budget) {
    check(revision, compact.of(List.of(new KeyRange(start, end))));
    List<KeyVersion> found = collect(start, end, revision, budget);
    found.forEach(row -> requireCached(row.key()));
    return found;
  }

  private List<KeyVersion> collect(byte[] start, byte[] end, long revision, ScanBudget budget) {
    List<KeyVersion> found = new ArrayList<>();
    if (end.length > 0 && Arrays.compareUnsigned(start, end) >= 0) {
      return found;
    }
    NavigableMap<byte[], List<Version>> range =
        end.length == 0 ? rows.tailMap(start, true) : rows.subMap(start, true, end, false);
    long bytes = 0;
    for (Map.Entry<byte[], List<Version>> row :
        (budget.reverse() ? range.descendingMap() : range).entrySet()) {
      if (found.size() >= budget.rows()) {
        break;
      }
      @Nullable Version newest = visible(row.getValue(), Long.MAX_VALUE);
      if (newest != null && newest.modRevision() > revision) {
        budget.skip(budget.keysOnly() ? newest.withoutValue() : newest);
      }
      @Nullable Version version = visible(row.getValue(), revision);
      if (version == null) {
        continue;
      }
      Version shown = budget.keysOnly() ? version.withoutValue() : version;
      found.add(new KeyVersion(row.getKey(), shown));
      bytes += row.getKey().length + shown.value().length;
      if (bytes >= budget.bytes()) {
        break;
      }
    }
    return found;
  }

  @Override
  public synchronized ChangePage changes(List<KeyRange> ranges, long after, ChangeBudget budget) {
    check(after, compact.of(ranges));
    List<Change> all = new ArrayList<>();
    for (KeyRange range : ranges) {
      for (Map.Entry<byte[], List<Version>> row : rows.entrySet()) {
        boolean isIn =
            Arrays.compareUnsigned(row.getKey(), range.start()) >= 0
                && (range.end().length == 0
                    || Arrays.compareUnsigned(row.getKey(), range.end()) < 0);
        for (int i = 0; isIn && i < row.getValue().size(); i++) {
          Version next = row.getValue().get(i);
          if (next.modRevision() > after && next.modRevision() <= position.revision()) {
            Version before = visible(row.getValue(), next.modRevision() - 1);
            Version put = next.isDeleted() ? null : next;
            all.add(
                new Change(
                    row.getKey(),
                    next.modRevision(),
                    put,
                    before,
                    false,
                    next.isDeleted() ? next.stamp() : Stamp.NONE));
          }
        }
      }
    }
    all.sort(
        Comparator.comparingLong(Change::revision)
            .thenComparing(Change::key, Arrays::compareUnsigned));
    return page(all, budget);
  }

  @Override
  public synchronized BitSet supersededAfter(List<byte[]> keys, long revision) {
    BitSet found = new BitSet();
    for (int i = 0; i < keys.size(); i++) {
      check(Math.min(revision, position.revision()), compact.of(Keyspaces.of(keys.get(i))));
      List<Version> versions = rows.getOrDefault(keys.get(i), List.of());
      found.set(
          i,
          versions.stream()
              .anyMatch(next ->
                  next.modRevision() > revision
                      && visible(versions, next.modRevision() - 1) != null));
    }
    return found;
  }

  @Override
  public synchronized long lastSuperseded(byte[] key, long after, long upTo) {
    check(after, compact.of(Keyspaces.of(key)));
    List<Version> versions = rows.getOrDefault(key, List.of());
    return versions.stream()
        .mapToLong(Version::modRevision)
        .filter(at -> at > after && at <= upTo && visible(versions, at - 1) != null)
        .max()
        .orElse(0);
  }

  private ChangePage page(List<Change> all, ChangeBudget budget) {
    List<Change> page = new ArrayList<>();
    long revision = -1;
    long bytes = 0;
    int previousLeft = 0;
    for (Change change : all) {
      if (change.revision() != revision) {
        if (!page.isEmpty() && (page.size() >= budget.changes() || bytes >= budget.bytes())) {
          return new ChangePage(revision, page);
        }
        revision = change.revision();
        previousLeft = budget.previousBytes();
      }
      Version before = change.previous();
      boolean has = before != null && previousLeft > 0 && before.value().length <= previousLeft;
      Version shown = before == null || has ? before : before.withoutValue();
      previousLeft -= has ? before.value().length : 0;
      page.add(new Change(change.key(), revision, change.next(), shown, has, change.deletion()));
      bytes += change.key().length;
      bytes += change.next() == null ? 0 : change.next().value().length;
      bytes += shown == null ? 0 : shown.value().length;
    }
    return new ChangePage(position.revision(), page);
  }

  private static @Nullable Version visible(@Nullable List<Version> versions, long revision) {
    if (versions != null) {
      for (Version version : versions) {
        if (version.modRevision() <= revision) {
          return version.isDeleted() ? null : version;
        }
      }
    }
    return null;
  }

  @Override
  public synchronized PinnedView pin() {
    open();
    Position pinned = position;
    List<Row> copy = new ArrayList<>();
    rows.forEach((key, versions) -> {
      List<Version> seen =
          versions.stream().filter(v -> v.modRevision() <= pinned.revision()).toList();
      if (!seen.isEmpty()) {
        copy.add(new Row(key, seen));
      }
    });
    return new CopiedView(pinned, copy);
  }

  @Override
  public synchronized void keepChangesAfter(long revision) {
    keptAfter = revision;
  }

  @Override
  public synchronized void forEachChanged(long after, long upTo, ChangedKeySink sink) {
    open();
    rows.forEach((key, versions) -> {
      List<Version> changed =
          versions.stream()
              .filter(v -> v.modRevision() > after && v.modRevision() <= upTo)
              .toList();
      if (!changed.isEmpty()) {
        sink.accept(key, visible(versions, after), changed);
      }
    });
  }

  /** Drops what no revision from compactRevision on can show. */
  private void compact() {
    KeyRange records = CompactRevisions.records();
    rows.subMap(records.start(), records.end())
        .forEach((key, versions) -> compact = compact.after(key, versions.get(0)));
    compact = compact.withGroup(position.compactRevision());
    rows.entrySet()
        .removeIf(row -> {
          List<Version> versions = row.getValue();
          int keep = 0;
          while (keep < versions.size()
              && versions.get(keep).modRevision()
                  > Math.min(compact.of(Keyspaces.of(row.getKey())), keptAfter)) {
            keep++;
          }
          if (keep < versions.size()) {
            keep++;
          }
          while (keep > 0 && versions.get(keep - 1).isDeleted()) {
            keep--;
          }
          versions.subList(keep, versions.size()).clear();
          return versions.isEmpty();
        });
  }

  private void check(long revision, long oldest) {
    open();
    if (revision < oldest || revision > position.revision()) {
      throw new RevisionException(revision, position.withCompactRevision(oldest));
    }
  }

  @Override
  public synchronized CompactRevisions compactRevisions() {
    open();
    return compact;
  }

  private void open() {
    if (closed) {
      throw new StoreFailedException("closed", new IllegalStateException("closed"));
    }
  }

  /** Makes the next get of a key need the disk. */
  synchronized void evict(byte[] key) {
    evicted.add(key);
  }

  @Override
  public synchronized boolean isCold() {
    return !evicted.isEmpty();
  }

  private void requireCached(byte[] key) {
    if (evicted.contains(key)) {
      DiskWaits.begin();
      evicted.remove(key);
    }
  }

  @Override
  public synchronized long sizeBytes() {
    open();
    long bytes = 0;
    for (Map.Entry<byte[], List<Version>> row : rows.entrySet()) {
      for (Version version : row.getValue()) {
        bytes += row.getKey().length + version.value().length;
      }
    }
    return bytes;
  }

  @Override
  public synchronized SortedMap<Long, HistoryUsage> historyUsage() {
    open();
    SortedMap<Long, List<HistoryUsage.Span>> spans = new TreeMap<>();
    rows.forEach((key, versions) -> {
      for (int i = 1; i < versions.size(); i++) {
        long superseded = versions.get(i - 1).modRevision();
        spans
            .computeIfAbsent(Keyspaces.of(key), keyspace -> new ArrayList<>())
            .add(new HistoryUsage.Span(superseded, superseded, versions.get(i).value().length));
      }
    });
    SortedMap<Long, HistoryUsage> usage = new TreeMap<>();
    spans.forEach((keyspace, list) -> usage.put(keyspace, new HistoryUsage(list)));
    return usage;
  }

  @Override
  public void verifyFiles(IntConsumer pace) {}

  @Override
  public Optional<Runnable> reclaim() {
    return Optional.empty();
  }

  @Override
  public Optional<Saved> saved() {
    return Optional.ofNullable(saved);
  }

  @Override
  public Unsaved unsaved() {
    return new Unsaved(0, 0);
  }

  @Override
  public synchronized PendingCheckpoint freeze(byte[] attachment) {
    Saved content = new Saved(position(), attachment);
    InMemoryStore copy = new InMemoryStore(this, any -> {});
    copy.saved = content;
    return new PendingCheckpoint() {
      @Override
      public Position position() {
        return content.position();
      }

      @Override
      public void commit(Runnable beforeStep) {
        if (!isDistrusted) {
          saved = content;
          onCheckpoint.accept(Optional.of(copy));
        }
      }

      @Override
      public void close() {}
    };
  }

  @Override
  public void clean(Runnable beforeStep) {
    // This store has no files.
  }

  @Override
  public synchronized void close() {
    closed = true;
  }

  @Override
  public void distrust() {
    isDistrusted = true;
    onCheckpoint.accept(Optional.empty());
  }

  private record CopiedView(Position position, List<Row> rows) implements PinnedView {
    @Override
    public void forEach(KeySink sink) {
      for (Row row : rows) {
        if (!sink.accept(row.key(), row.versions())) {
          return;
        }
      }
    }

    @Override
    public void close() {}
  }

  /** Does nothing, since this store has no files. */
  @Override
  public boolean erase(long revision, Writer writer) {
    return true;
  }
}
