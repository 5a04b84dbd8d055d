package io.quorate.client.admin;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** Turns a list that the server omitted into an empty one, so that callers need no null check. */
final class Lists {
  private Lists() {}

  static <T> List<T> copyOrEmpty(@Nullable List<T> list) {
    return list == null ? List.of() : List.copyOf(list);
  }
}
