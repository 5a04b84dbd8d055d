package io.quorate.system.fault.recovery;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The numbers that a cluster and its successors have issued: each series must rise, and an ETag
 * must stand for one value of its key. Thread-safe.
 */
final class IssuedNumbers {
  private record Etag(String key, long revision) {}

  private final Map<String, Long> highest = new HashMap<>();
  private final Map<Etag, String> values = new HashMap<>();
  private final List<String> violations = new ArrayList<>();
  private boolean mayRepeat;

  /** Records the next number of a series, such as the fencing tokens of one lock. */
  synchronized void issued(String series, long number) {
    Long before = highest.get(series);
    if (before != null && number <= before && !mayRepeat) {
      violations.add("%s went from %s to %s".formatted(series, before, number));
    }
    highest.merge(series, number, Math::max);
  }

  /** Records the revision that a put was given. */
  synchronized void written(String key, long revision, String value) {
    issued("the revision of " + key, revision);
    read(key, revision, value);
  }

  /** Records the revision with which a value was read. */
  synchronized void read(String key, long revision, String value) {
    String before = values.put(new Etag(key, revision), value);
    if (before != null && !before.equals(value) && !mayRepeat) {
      violations.add(
          "revision %s of %s was %s, and then %s".formatted(revision, key, before, value));
    }
  }

  /**
   * A cluster can't know that all its disks were rolled back, so numbers may repeat from then until
   * the operator raises them. Later numbers must exceed those from before and from meanwhile.
   */
  synchronized void allowRepeats(boolean isAllowed) {
    mayRepeat = isAllowed;
  }

  synchronized List<String> violations() {
    return List.copyOf(violations);
  }
}
