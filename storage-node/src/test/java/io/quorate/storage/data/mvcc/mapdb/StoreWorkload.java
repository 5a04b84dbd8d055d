package io.quorate.storage.data.mvcc.mapdb;

import io.quorate.storage.data.mvcc.DirectWriter;
import io.quorate.storage.data.mvcc.Mutator;
import io.quorate.storage.data.mvcc.MvccStore;
import io.quorate.storage.data.mvcc.MvccStores;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Writes of all kinds that depend only on their revision, so that two stores can be brought to the
 * same state. As a program, it writes to the store in a directory until it is killed.
 */
final class StoreWorkload {
  private static final int KEYS = 3_000;
  private static final int RUN_REVISIONS = 20;
  private static final int KEPT_REVISIONS = 150;

  private final MvccStore store;
  private final Mutator write;

  StoreWorkload(MvccStore store) {
    this.store = store;
    this.write = new Mutator(store);
  }

  /** Writes the next revision without publishing it, and returns it. */
  long step() {
    long revision = write.next();
    Random random = new Random(revision);
    int first = random.nextInt(KEYS);
    if (revision % 10 == 0) {
      SortedMap<String, byte[]> block = new TreeMap<>();
      for (int i = 0; i < 100; i++) {
        block.put(key(first) + "/" + (revision % 30 == 0 ? 100 + i : i), value(random));
      }
      write.putSorted(block);
      return revision;
    }
    if (revision % 10 == 5) {
      // Adjacent keys go, so that nodes are merged.
      store
          .latest(Mutator.bytes(key(first)), new byte[0], 60)
          .forEach(row -> write.delete(row.key()));
      return revision;
    }
    for (int i = 0; i < 8; i++) {
      String key = key((first + 37 * i) % KEYS);
      if (random.nextInt(4) == 0) {
        write.delete(key);
      } else {
        write.put(Mutator.bytes(key), value(random));
      }
    }
    return revision;
  }

  private static String key(int number) {
    return "key" + number;
  }

  private static byte[] value(Random random) {
    byte[] value = new byte[random.nextInt(100) == 0 ? 9_000 : random.nextInt(60)];
    random.nextBytes(value);
    return value;
  }

  /** Writes and publishes whole runs until the store has reached a revision. */
  void runUpTo(long revision) {
    while (store.position().revision() < revision) {
      long last = 0;
      for (int i = 0; i < RUN_REVISIONS; i++) {
        last = step();
      }
      write.compactTo(Math.max(0, last - KEPT_REVISIONS) / 50 * 50).publish();
    }
  }

  /** The position, all readable versions, and all changes. */
  static List<String> content(MvccStore store) {
    List<String> lines = new ArrayList<>(List.of(store.position().toString()));
    try (MvccStore.PinnedView view = store.pin()) {
      lines.addAll(Mutator.rows(view));
    }
    List<MvccStore.KeyRange> all = List.of(new MvccStore.KeyRange(new byte[0], new byte[0]));
    MvccStore.ChangeBudget budget = new MvccStore.ChangeBudget(10_000, 1 << 24, 0);
    for (long after = store.position().compactRevision(); after < store.position().revision(); ) {
      MvccStore.ChangePage page = store.changes(all, after, budget);
      for (MvccStore.Change change : page.changes()) {
        lines.add(change.revision() + " " + Mutator.text(change.key()));
      }
      after = page.upTo();
    }
    return lines;
  }

  public static void main(String[] args) throws IOException {
    Path directory = Path.of(args[0]);
    MvccStores stores =
        new MapDbStores(
            BackgroundRateLimit.UNLIMITED, new SegmentPolicy(256 << 10, 0), new MergePolicy(1));
    MvccStore store = stores.open(directory).orElseThrow();
    StoreWorkload workload = new StoreWorkload(store);
    System.out.println("writing");
    while (true) {
      workload.runUpTo(store.position().revision() + 1);
      DirectWriter.save(store);
      store.clean(() -> {});
      store.reclaim().ifPresent(merge -> new Thread(merge).start());
    }
  }
}
