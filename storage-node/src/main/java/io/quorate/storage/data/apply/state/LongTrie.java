package io.quorate.storage.data.apply.state;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A persistent map whose keys are in unsigned order: a big-endian Patricia trie. A change copies
 * only the path to its key, which has at most 64 nodes whatever the keys are. Immutable.
 */
sealed interface LongTrie<V> {
  record Empty<V>() implements LongTrie<V> {}

  record Leaf<V>(long key, V value) implements LongTrie<V> {}

  /** Its keys equal {@code prefix} above {@code bit}, and differ in that bit. No side is empty. */
  record Fork<V>(long prefix, long bit, LongTrie<V> zero, LongTrie<V> one) implements LongTrie<V> {
    LongTrie<V> sideOf(long key) {
      return (key & bit) == 0 ? zero : one;
    }

    LongTrie<V> withSideOf(long key, LongTrie<V> side) {
      return side.isEmpty() ? sideOf(~key) : fork(key, bit, side, sideOf(~key));
    }

    boolean covers(long key) {
      return ((key ^ prefix) & -(bit << 1)) == 0;
    }
  }

  static <V> LongTrie<V> empty() {
    return new Empty<>();
  }

  private static <V> LongTrie<V> fork(long key, long bit, LongTrie<V> ofKey, LongTrie<V> other) {
    return (key & bit) == 0
        ? new Fork<>(key, bit, ofKey, other)
        : new Fork<>(key, bit, other, ofKey);
  }

  default boolean isEmpty() {
    return this instanceof Empty;
  }

  default @Nullable V get(long key) {
    LongTrie<V> node = this;
    while (node instanceof Fork<V> fork) {
      node = fork.sideOf(key);
    }
    return node instanceof Leaf<V> leaf && leaf.key() == key ? leaf.value() : null;
  }

  /** Sets a key's value, or removes the key if the value is null. */
  default LongTrie<V> with(long key, @Nullable V value) {
    long other;
    if (this instanceof Fork<V> fork) {
      if (fork.covers(key)) {
        return fork.withSideOf(key, fork.sideOf(key).with(key, value));
      }
      other = fork.prefix();
    } else if (this instanceof Leaf<V> leaf && leaf.key() != key) {
      other = leaf.key();
    } else {
      return value == null ? empty() : new Leaf<>(key, value);
    }
    return value == null
        ? this
        : fork(key, Long.highestOneBit(key ^ other), new Leaf<>(key, value), this);
  }

  /** The first value that matches, in the order of the keys. */
  default @Nullable V find(Predicate<V> test) {
    if (this instanceof Fork<V> fork) {
      V found = fork.zero().find(test);
      return found == null ? fork.one().find(test) : found;
    }
    return this instanceof Leaf<V> leaf && test.test(leaf.value()) ? leaf.value() : null;
  }

  /** A new list of the values, in the order of their keys. */
  default List<V> values() {
    List<V> values = new ArrayList<>();
    addTo(values);
    return values;
  }

  private void addTo(List<V> values) {
    if (this instanceof Fork<V> fork) {
      fork.zero().addTo(values);
      fork.one().addTo(values);
    } else if (this instanceof Leaf<V> leaf) {
      values.add(leaf.value());
    }
  }
}
