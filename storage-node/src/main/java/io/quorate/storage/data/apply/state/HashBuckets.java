package io.quorate.storage.data.apply.state;

import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** A persistent index of values by a hash, which several of them may share. Immutable. */
record HashBuckets<V>(LongTrie<LongTrie<V>> buckets) {
  static <V> HashBuckets<V> empty() {
    return new HashBuckets<>(LongTrie.empty());
  }

  /** Sets the value with an id under a hash, or removes it if the value is null. */
  HashBuckets<V> with(long hash, long id, @Nullable V value) {
    LongTrie<V> before = buckets.get(hash);
    LongTrie<V> bucket = (before == null ? LongTrie.<V>empty() : before).with(id, value);
    return new HashBuckets<>(buckets.with(hash, bucket.isEmpty() ? null : bucket));
  }

  @Nullable V find(long hash, Predicate<V> test) {
    LongTrie<V> bucket = buckets.get(hash);
    return bucket == null ? null : bucket.find(test);
  }
}
