package io.quorate.gateway.kv;

import static io.quorate.proto.error.QuorateException.invalid;

import io.quorate.proto.error.QuorateException;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The value of an If-Match or If-None-Match header (RFC 9110 §13.1): {@code *}, or a list of entity
 * tags. Ours are {@code "<mod revision>"}; a tag of any other form matches no record. A number
 * needs no quotes, so that a client can send a {@code mod_revision} as it is.
 *
 * @param any the value was {@code *}
 */
record EntityTags(boolean any, List<Tag> tags) {

  /** A revision that no record has, for tags that are not ours. */
  static final long NO_REVISION = Long.MAX_VALUE;

  private static final Pattern TAG =
      Pattern.compile("[, \t]*(?:(W/)?\"([^\"]*)\"|([0-9]+))(?=[, \t]|$)");
  private static final Pattern REST = Pattern.compile("[, \t]*");
  private static final Pattern REVISION = Pattern.compile("0|[1-9][0-9]{0,17}");

  /**
   * One entity tag.
   *
   * @param revision {@link #NO_REVISION} for a tag that is not ours; 0 stands for an absent key
   */
  record Tag(boolean weak, long revision) {}

  /**
   * Reads the values of one header.
   *
   * @param values the header's values; several headers of a name are one list
   * @throws QuorateException INVALID_ARGUMENT if it is neither {@code *} nor a list of tags
   */
  static EntityTags parse(String name, List<String> values) {
    String text = String.join(",", values).strip();
    if (text.equals("*")) {
      return new EntityTags(true, List.of());
    }
    List<Tag> tags = new ArrayList<>();
    Matcher next = TAG.matcher(text);
    int end = 0;
    while (next.region(end, text.length()).lookingAt()) {
      // Only the canonical form of a revision counts: "041" and "41" are different tags.
      String tag = next.group(2) == null ? next.group(3) : next.group(2);
      boolean isOurs = REVISION.matcher(tag).matches();
      tags.add(new Tag(next.group(1) != null, isOurs ? Long.parseLong(tag) : NO_REVISION));
      end = next.end();
    }
    if (tags.isEmpty() || !REST.matcher(text).region(end, text.length()).matches()) {
      throw invalid(name, name + " must be * or a list of revisions or quoted entity tags");
    }
    return new EntityTags(false, tags);
  }

  /** Strong comparison: weak tags never match. */
  boolean matchesStrongly(long modRevision) {
    return any || tags.stream().anyMatch(tag -> !tag.weak() && tag.revision() == modRevision);
  }

  boolean matchesWeakly(long modRevision) {
    return any || tags.stream().anyMatch(tag -> tag.revision() == modRevision);
  }
}
