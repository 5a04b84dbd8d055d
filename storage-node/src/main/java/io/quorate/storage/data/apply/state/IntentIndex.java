package io.quorate.storage.data.apply.state;

import io.quorate.proto.key.KeyRange;
import io.quorate.proto.key.XxHash64;
import io.quorate.storage.data.apply.state.OpenTransactions.Intent;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * One tenant's intents, by id and by the hashes of their keys. Only ranges need a search.
 * Immutable.
 *
 * @param ofRanges the intents that lock a range; they are in neither index of keys
 * @param readers by the keys that they read, but don't write
 */
record IntentIndex(
    int tenantId,
    LongTrie<Intent> byId,
    LongTrie<Intent> ofRanges,
    HashBuckets<Intent> readers,
    HashBuckets<Intent> writers,
    int count,
    long bytes) {
  static IntentIndex empty(int tenantId) {
    return new IntentIndex(
        tenantId,
        LongTrie.empty(),
        LongTrie.empty(),
        HashBuckets.empty(),
        HashBuckets.empty(),
        0,
        0);
  }

  /** Adds an intent that is absent, or removes one that is present. */
  IntentIndex changed(Intent intent, boolean adds) {
    Intent value = adds ? intent : null;
    LongTrie<Intent> ranges = ofRanges;
    HashBuckets<Intent> read = readers;
    HashBuckets<Intent> written = writers;
    if (hasRange(intent.locks())) {
      ranges = ranges.with(intent.id(), value);
    } else {
      for (KeyRange key : intent.locks().all().ranges()) {
        long hash = XxHash64.hash(key.start());
        if (writes(intent.locks(), key)) {
          written = written.with(hash, intent.id(), value);
        } else {
          read = read.with(hash, intent.id(), value);
        }
      }
    }
    int sign = adds ? 1 : -1;
    return new IntentIndex(
        tenantId,
        byId.with(intent.id(), value),
        ranges,
        read,
        written,
        count + sign,
        bytes + (long) sign * intent.bytes());
  }

  @Nullable Intent conflictingWith(KeyLocks locks) {
    Predicate<Intent> conflicts = intent -> intent.locks().conflictsWith(locks);
    if (hasRange(locks)) {
      return byId.find(conflicts);
    }
    for (KeyRange key : locks.all().ranges()) {
      long hash = XxHash64.hash(key.start());
      Intent found = writers.find(hash, conflicts);
      if (found == null && writes(locks, key)) {
        found = readers.find(hash, conflicts);
      }
      if (found != null) {
        return found;
      }
    }
    return ofRanges.find(conflicts);
  }

  /** For locks of single keys, of which the exclusive ones are a subset. */
  private static boolean writes(KeyLocks locks, KeyRange key) {
    return locks.exclusive().ranges().size() == locks.all().ranges().size()
        || locks.exclusive().contains(key.start());
  }

  private static boolean hasRange(KeyLocks locks) {
    for (KeyRange range : locks.all().ranges()) {
      if (!KeyRange.isOneKey(range.start(), range.end())) {
        return true;
      }
    }
    return false;
  }
}
