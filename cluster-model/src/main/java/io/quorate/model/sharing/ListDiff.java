package io.quorate.model.sharing;

import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;

/**
 * The difference of two lists of immutable records. Successive views of the catalog share their
 * unchanged records, so records are compared by identity, which takes about a nanosecond each. An
 * equal copy counts as removed and added. Pure.
 *
 * @param removedAt ascending indexes of {@code before}
 * @param addedAt ascending indexes of {@code after}
 */
public record ListDiff<T>(
    List<T> before, List<T> after, List<Integer> removedAt, List<Integer> addedAt) {
  @SuppressWarnings("ReferenceEquality")
  public static <T> ListDiff<T> of(List<T> before, List<T> after) {
    ListDiff<T> diff = new ListDiff<>(before, after, new ArrayList<>(), new ArrayList<>());
    if (before != after) {
      diff.compare(before.toArray(), after.toArray());
    }
    return diff;
  }

  @SuppressWarnings("ReferenceEquality") // Unchanged elements are the same objects.
  private void compare(Object[] old, Object[] now) {
    int oldEnd = old.length;
    int nowEnd = now.length;
    int start = 0;
    while (start < oldEnd && start < nowEnd && old[start] == now[start]) {
      start++;
    }
    while (oldEnd > start && nowEnd > start && old[oldEnd - 1] == now[nowEnd - 1]) {
      oldEnd--;
      nowEnd--;
    }
    IdentityHashMap<Object, Integer> oldIndexes = new IdentityHashMap<>(oldEnd - start);
    for (int i = start; i < oldEnd; i++) {
      oldIndexes.put(old[i], i);
    }
    int next = start;
    for (int i = start; i < nowEnd; i++) {
      int kept = oldIndexes.getOrDefault(now[i], -1);
      if (kept < next) {
        addedAt.add(i);
      } else {
        remove(next, kept);
        next = kept + 1;
      }
    }
    remove(next, oldEnd);
  }

  private void remove(int from, int to) {
    for (int i = from; i < to; i++) {
      removedAt.add(i);
    }
  }

  public List<T> removed() {
    return removedAt.stream().map(before::get).toList();
  }

  public List<T> added() {
    return addedAt.stream().map(after::get).toList();
  }
}
