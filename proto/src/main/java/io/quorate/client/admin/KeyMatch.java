package io.quorate.client.admin;

import io.quorate.proto.bytes.RecordText;

/** The keys that a prefix or a pattern matches, in the preview of a restore or of a revert. */
public record KeyMatch(
    @Schema("The prefix or pattern") byte[] name,
    @Schema("Keys of either state; in a revert's preview, only those that differ") long keys,
    RestoreChanges changes) {
  /** The most matched prefixes that a preview lists. */
  public static final int MAX_PREFIXES = 100;

  /** The description of a request's prefixes. */
  public static final String PREFIXES =
      "Several prefixes. A key is selected if it matches `prefix`, any of these, or any pattern. A request can have 64 prefixes and patterns, with 4 KiB in all";

  /** The description of a request's patterns. */
  public static final String PATTERNS =
      "Patterns such as `/registry/*/shop/`, in which `*` stands for any text without a slash. A pattern that ends with a slash matches all keys below it, and any other matches whole keys. A backslash escapes `*` and itself";

  @Override
  public String toString() {
    return RecordText.of(this);
  }
}
