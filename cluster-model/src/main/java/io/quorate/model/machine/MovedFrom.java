package io.quorate.model.machine;

import java.util.Optional;

/**
 * The file in a node's data directory by which an operator states that the node has moved, and is
 * no clone. It has one line: {@code quorate-moved-from 1 <the address that it advertised>}.
 */
public final class MovedFrom {
  public static final String FILE = "moved-from";
  private static final String HEADER = "quorate-moved-from 1 ";

  private MovedFrom() {}

  public static String content(String address) {
    return HEADER + address + "\n";
  }

  /** Empty if the content is damaged. */
  public static Optional<String> address(String content) {
    return Optional.of(content)
        .filter(text -> text.startsWith(HEADER))
        .map(text -> text.substring(HEADER.length()).strip());
  }
}
