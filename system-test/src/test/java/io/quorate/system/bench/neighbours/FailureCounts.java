package io.quorate.system.bench.neighbours;

import io.quorate.proto.error.QuorateException;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.Collectors;

/** Failed requests by their cause. Thread-safe. */
final class FailureCounts {
  private final Map<String, Long> counts = new ConcurrentSkipListMap<>();

  void add(Exception failure) {
    String cause =
        failure instanceof QuorateException typed
            ? typed.code().code()
            : Objects.toString(failure.getMessage(), failure.toString());
    counts.merge(cause, 1L, Long::sum);
  }

  boolean isEmpty() {
    return counts.isEmpty();
  }

  @Override
  public String toString() {
    return isEmpty()
        ? "0"
        : counts.entrySet().stream()
            .map(each -> each.getValue() + " " + each.getKey())
            .collect(Collectors.joining(", "));
  }
}
