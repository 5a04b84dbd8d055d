package io.quorate.model.watch;

import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Progress of a watch: for each of its groups, the last revision whose changes were delivered. Its
 * text, {@code g1:120,g2:77}, is the resume token. It holds only what the client received anyway,
 * grants no access, and can be composed from a scan's revisions. Immutable.
 */
public record Positions(List<String> groups, long[] revisions) {
  private static final int MAX_TEXT = 64 << 10;
  private static final Pattern PART = Pattern.compile("([^:]{1,64}):([0-9]{1,19})", Pattern.DOTALL);

  /**
   * The positions from which a watch of these groups resumes.
   *
   * @param token a resume token, which may name additional groups
   * @throws QuorateException RESUME_TOKEN_INVALID
   */
  public static Positions resume(String token, List<String> groups) {
    Map<String, Long> known = parse(token);
    long[] revisions = new long[groups.size()];
    for (int part = 0; part < revisions.length; part++) {
      Long revision = known.get(groups.get(part));
      if (revision == null) {
        throw invalid("it has no revision for group " + groups.get(part));
      }
      revisions[part] = revision;
    }
    return new Positions(groups, revisions);
  }

  /**
   * The positions of a watch that starts at this revision, inclusive.
   *
   * @throws QuorateException INVALID_ARGUMENT if there are several groups
   */
  public static Positions before(long revision, List<String> groups) {
    if (groups.size() > 1) {
      throw QuorateException.invalid(
          ("the keys are in groups %s, and each group counts its own revisions; start with"
                  + " after=group:revision,group:revision")
              .formatted(String.join(", ", groups)));
    }
    return new Positions(groups, new long[] {revision - 1});
  }

  /** Whether a text is meant as positions, where it could also be a time. */
  public static boolean looksLike(String text) {
    return text.matches("[a-z][^ :]*:.*");
  }

  /** The positions of some groups, in the order of their ids. */
  public static Positions of(Map<String, Long> revisions) {
    List<String> groups = revisions.keySet().stream().sorted().toList();
    return new Positions(
        groups, new TreeMap<>(revisions).values().stream().mapToLong(Long::longValue).toArray());
  }

  public Map<String, Long> byGroup() {
    Map<String, Long> byGroup = new HashMap<>();
    for (int part = 0; part < revisions.length; part++) {
      byGroup.put(groups.get(part), revisions[part]);
    }
    return byGroup;
  }

  public int count() {
    return revisions.length;
  }

  public String group(int part) {
    return groups.get(part);
  }

  public long at(int part) {
    return revisions[part];
  }

  public Positions with(int part, long revision) {
    long[] next = revisions.clone();
    next[part] = revision;
    return new Positions(groups, next);
  }

  /** The higher revision for each group. Both positions must have the same groups. */
  public Positions farthest(Positions other) {
    long[] next = revisions.clone();
    for (int part = 0; part < next.length; part++) {
      next[part] = Math.max(next[part], other.revisions[part]);
    }
    return new Positions(groups, next);
  }

  public boolean equalTo(Positions other) {
    return Arrays.equals(revisions, other.revisions) && groups.equals(other.groups);
  }

  public String text() {
    StringBuilder text = new StringBuilder(16 * revisions.length);
    for (int part = 0; part < revisions.length; part++) {
      text.append(part == 0 ? "" : ",").append(groups.get(part)).append(':');
      text.append(revisions[part]);
    }
    return text.toString();
  }

  @Override
  public String toString() {
    return text();
  }

  /**
   * Parses a resume token.
   *
   * @return group to revision
   * @throws QuorateException RESUME_TOKEN_INVALID
   */
  public static Map<String, Long> parse(String text) {
    if (text.length() > MAX_TEXT) {
      throw invalid("it is too long");
    }
    Map<String, Long> revisions = new HashMap<>();
    for (String part : text.split(",", -1)) {
      Matcher matcher = PART.matcher(part);
      if (!matcher.matches()) {
        throw invalid("it is not of the form group:revision,group:revision");
      }
      try {
        if (revisions.put(matcher.group(1), Long.parseLong(matcher.group(2))) != null) {
          throw invalid("duplicate group");
        }
      } catch (NumberFormatException e) {
        throw invalid("there is no such revision: " + matcher.group(2));
      }
    }
    return revisions;
  }

  private static QuorateException invalid(String why) {
    return ErrorCode.RESUME_TOKEN_INVALID.error("invalid resume token: " + why);
  }
}
