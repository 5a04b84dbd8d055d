package io.quorate.storage.data.group;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.model.kv.RevertEffect;
import io.quorate.proto.op.Entry;
import io.quorate.proto.op.ReadOperation;
import io.quorate.proto.op.ReadResult;
import io.quorate.runtime.fair.Work;
import io.quorate.storage.data.apply.state.StateView;
import io.quorate.storage.data.mvcc.MvccStore;
import io.quorate.storage.data.mvcc.Version;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;

/**
 * Previews a revert from kept versions, in the key order of several shards. Valid while the view is
 * open.
 */
record KeptDifferenceReader(
    StateView view,
    ReadOperation.KeptDifferences read,
    long revision,
    GroupClock clock,
    LongConsumer unreturned) {
  private record NextKey(byte[] key, KeptState shard) {}

  /** Compares at least one key, if there is any. */
  ReadResult page(long timeMs) {
    long endNanos = clock.nanoTime() + TimeUnit.MILLISECONDS.toNanos(timeMs);
    ReadOperation.Scan keys = read.keys();
    PriorityQueue<NextKey> queue =
        new PriorityQueue<>(Comparator.comparing(NextKey::key, Arrays::compareUnsigned));
    for (int shard : keys.shards()) {
      offer(
          new KeptState(
              view,
              revision,
              keys.tenantId(),
              shard,
              keys.start(),
              keys.end(),
              read.beforeMs(),
              read.rules(),
              read.lost()),
          queue);
    }
    List<Entry> found = new ArrayList<>();
    long bytes = 0;
    while (!queue.isEmpty()) {
      NextKey next = queue.remove();
      String effect = effect(next.key(), Objects.requireNonNull(next.shard().next()));
      if (!effect.equals(RevertEffect.NONE.text())) {
        found.add(entry(next.key(), effect));
        bytes += next.key().length + effect.length();
      } else {
        unreturned.accept(Work.VISITED_ROW);
      }
      offer(next.shard(), queue);
      if (found.size() + 1 >= keys.limit()
          || bytes >= keys.maxBytes()
          || clock.nanoTime() - endNanos > 0) {
        break;
      }
    }
    if (!queue.isEmpty()) {
      found.add(entry(queue.element().key(), ""));
    }
    return new ReadResult.Page(revision, !queue.isEmpty(), found);
  }

  private static void offer(KeptState shard, PriorityQueue<NextKey> queue) {
    byte[] key = shard.nextKey();
    if (key != null) {
      queue.add(new NextKey(key, shard));
    }
  }

  private String effect(byte[] key, MvccStore.KeyVersion row) {
    Version earlier = row.version();
    Version current = view.get(row.key(), revision);
    long nowMs = Math.max(1, clock.nowMs(view.position()));
    RevertEffect effect =
        RevertEffect.of(
            earlier.isDeleted() ? null : earlier.entry(key, nowMs),
            current == null ? null : current.entry(key, nowMs),
            read.onlyDeleted());
    return effect == RevertEffect.SKIP && KeptState.isUndecided(earlier)
        ? RevertEffect.UNDECIDED
        : effect.text();
  }

  private Entry entry(byte[] key, String effect) {
    return new Entry(key, effect.getBytes(UTF_8), revision, revision, 1);
  }
}
