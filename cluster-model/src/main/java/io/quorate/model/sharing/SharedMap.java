package io.quorate.model.sharing;

import java.util.AbstractMap;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * An immutable hash map of which a changed copy is cheap, because it shares the untouched buckets.
 */
public final class SharedMap<K, V> extends AbstractMap<K, V> {
  private static final int BUCKET_BITS = 10;

  private final List<Map<K, V>> buckets;

  /** Stored, because every read and write of a key checks whether a map of moves is empty. */
  private final int size;

  private SharedMap(List<Map<K, V>> buckets, int size) {
    this.buckets = buckets;
    this.size = size;
  }

  public static <K, V> SharedMap<K, V> copyOf(Map<K, V> map) {
    return map instanceof SharedMap<K, V> shared
        ? shared
        : new SharedMap<K, V>(Collections.nCopies(1 << BUCKET_BITS, Map.of()), 0)
            .with(List.of(), map);
  }

  /** A copy from which some keys are removed, and to which some entries are then added. */
  public SharedMap<K, V> with(Collection<K> removed, Map<K, V> added) {
    Map<Integer, Map<K, V>> copies = new HashMap<>();
    Function<K, Map<K, V>> copyFor =
        key -> copies.computeIfAbsent(bucket(key), index -> new HashMap<>(buckets.get(index)));
    removed.forEach(key -> copyFor.apply(key).remove(key));
    added.forEach((key, value) -> copyFor.apply(key).put(key, value));
    List<Map<K, V>> changed = new ArrayList<>(buckets);
    int changedSize = size;
    for (Map.Entry<Integer, Map<K, V>> copy : copies.entrySet()) {
      changedSize += copy.getValue().size() - changed.set(copy.getKey(), copy.getValue()).size();
    }
    return new SharedMap<>(changed, changedSize);
  }

  /** Mixes the hash, because the bucket's own map uses its low bits. */
  private static int bucket(Object key) {
    return (key.hashCode() * 0x9E3779B9) >>> (Integer.SIZE - BUCKET_BITS);
  }

  @Override
  public @Nullable V get(Object key) {
    return buckets.get(bucket(key)).get(key);
  }

  @Override
  public boolean containsKey(Object key) {
    return get(key) != null;
  }

  @Override
  public int size() {
    return size;
  }

  @Override
  public Set<Map.Entry<K, V>> entrySet() {
    return buckets.stream()
        .flatMap(bucket -> bucket.entrySet().stream())
        .map(Map.Entry::copyOf)
        .collect(Collectors.toUnmodifiableSet());
  }
}
