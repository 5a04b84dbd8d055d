package io.quorate.model.kv;

import com.google.protobuf.ByteString;
import io.quorate.proto.bytes.PercentEncoder;
import io.quorate.proto.error.QuorateException;
import java.util.ArrayList;
import java.util.List;

/**
 * One prefix or pattern of a {@link KeySelector}. A segment has at most one wildcard, so a match
 * never backtracks, and takes linear time. Immutable.
 *
 * @param text as it was requested
 * @param literals the parts around the wildcards
 * @param isPrefix whether a key may continue after the last literal
 */
record KeyPattern(ByteString text, List<ByteString> literals, boolean isPrefix) {
  private static final byte SLASH = '/';

  static KeyPattern ofPrefix(ByteString prefix) {
    return new KeyPattern(prefix, List.of(prefix), true);
  }

  /** Parses a pattern that is not empty. */
  static KeyPattern parse(ByteString text) {
    List<ByteString> literals = new ArrayList<>();
    ByteString.Output literal = ByteString.newOutput();
    boolean hasWildcard = false;
    int at = 0;
    while (at < text.size()) {
      byte next = text.byteAt(at++);
      if (next == '*') {
        if (hasWildcard) {
          throw invalid(text, "it can have only one * between two slashes");
        }
        hasWildcard = true;
        literals.add(literal.toByteString());
        literal.reset();
      } else if (next == '\\') {
        if (at == text.size() || (text.byteAt(at) != '*' && text.byteAt(at) != '\\')) {
          throw invalid(text, "a backslash must be followed by * or by another backslash");
        }
        literal.write(text.byteAt(at++));
      } else {
        hasWildcard = hasWildcard && next != SLASH;
        literal.write(next);
      }
    }
    literals.add(literal.toByteString());
    return new KeyPattern(text, List.copyOf(literals), text.byteAt(text.size() - 1) == SLASH);
  }

  private static QuorateException invalid(ByteString text, String reason) {
    return QuorateException.invalid(
        "patterns",
        "invalid pattern %s: %s".formatted(PercentEncoder.visible(text.toByteArray()), reason));
  }

  /** The keys among which all matches lie. */
  KeySelector.Span span() {
    return new KeySelector.Span(literals.get(0), literals.size() == 1 && !isPrefix);
  }

  /** The length of the part of a key that matches; -1 if the key does not match. */
  int matchedLength(ByteString key) {
    if (!key.startsWith(literals.get(0))) {
      return -1;
    }
    int matched = literals.get(0).size();
    for (ByteString literal : literals.subList(1, literals.size())) {
      int start = segmentEnd(key, matched) - segmentEnd(literal, 0);
      if (start < matched || !key.substring(start).startsWith(literal)) {
        return -1;
      }
      matched = start + literal.size();
    }
    return isPrefix || matched == key.size() ? matched : -1;
  }

  private static int segmentEnd(ByteString bytes, int from) {
    int end = from;
    while (end < bytes.size() && bytes.byteAt(end) != SLASH) {
      end++;
    }
    return end;
  }
}
