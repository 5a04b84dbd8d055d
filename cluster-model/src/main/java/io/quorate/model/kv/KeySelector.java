package io.quorate.model.kv;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.quorate.internal.v1.BackupWorkOrBuilder;
import io.quorate.internal.v1.SelectedKeys;
import io.quorate.proto.bytes.PercentEncoder;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.key.KeyPrefix;
import io.quorate.proto.op.Keys;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The keys of a restore in place or of a revert: those that match any of some prefixes and
 * patterns. In a pattern, {@code *} stands for any bytes except a slash, and a backslash escapes
 * it. A pattern that ends with a slash matches all keys below it, and any other matches whole keys.
 * Immutable.
 */
public final class KeySelector {
  /** The limits of all prefixes and patterns together. The job's record in the catalog has them. */
  public static final int MAX_SELECTORS = 64;

  public static final int MAX_BYTES = 4 << 10;

  /** The name of this feature in the error of a cluster whose format level lacks it. */
  public static final String FEATURE = "selecting keys by several prefixes or by patterns";

  private final List<KeyPattern> patterns;

  /** The keys with a prefix, or one key. */
  public record Span(ByteString keys, boolean isOneKey) {
    public byte[] start() {
      return keys.toByteArray();
    }

    /** The exclusive end; empty: no end. */
    public byte[] end() {
      return isOneKey ? Keys.endAfter(start()) : KeyPrefix.end(start());
    }

    boolean contains(ByteString key) {
      return isOneKey ? key.equals(keys) : key.startsWith(keys);
    }
  }

  /** The first prefix or pattern that matches a key, and the part of the key that it matches. */
  record Match(ByteString selector, ByteString prefix) {}

  private KeySelector(List<KeyPattern> patterns) {
    this.patterns = patterns;
  }

  /**
   * Checks and parses a selection.
   *
   * @throws QuorateException INVALID_ARGUMENT
   */
  public static KeySelector of(SelectedKeys selected) {
    List<ByteString> all =
        Stream.concat(selected.getPrefixesList().stream(), selected.getPatternsList().stream())
            .toList();
    if (all.isEmpty() || all.contains(ByteString.EMPTY)) {
      throw QuorateException.invalid(
          "invalid prefixes or patterns: name at least one, and no empty one");
    }
    if (all.size() > MAX_SELECTORS || all.stream().mapToLong(ByteString::size).sum() > MAX_BYTES) {
      throw QuorateException.invalid(
          "too many prefixes and patterns: a request can have %s, with %s bytes in all; use shorter prefixes, or several requests"
              .formatted(MAX_SELECTORS, MAX_BYTES));
    }
    return new KeySelector(
        Stream.concat(
                selected.getPrefixesList().stream().map(KeyPattern::ofPrefix),
                selected.getPatternsList().stream().map(KeyPattern::parse))
            .toList());
  }

  /** The keys of a restore. */
  public static KeySelector of(BackupWorkOrBuilder work) {
    return work.hasSelected()
        ? of(work.getSelected())
        : new KeySelector(List.of(KeyPattern.ofPrefix(work.getPrefix())));
  }

  public boolean matches(byte[] key) {
    ByteString bytes = UnsafeByteOperations.unsafeWrap(key);
    for (KeyPattern pattern : patterns) {
      if (pattern.matchedLength(bytes) >= 0) {
        return true;
      }
    }
    return false;
  }

  Optional<Match> match(byte[] key) {
    ByteString bytes = UnsafeByteOperations.unsafeWrap(key);
    for (KeyPattern pattern : patterns) {
      int length = pattern.matchedLength(bytes);
      if (length >= 0) {
        return Optional.of(new Match(pattern.text(), ByteString.copyFrom(key, 0, length)));
      }
    }
    return Optional.empty();
  }

  /** The prefixes and patterns as they were requested. */
  List<ByteString> selectors() {
    return patterns.stream().map(KeyPattern::text).toList();
  }

  /** The ranges that have all keys that can match, ascending and without overlaps. */
  public List<Span> spans() {
    List<Span> sorted =
        patterns.stream()
            .map(KeyPattern::span)
            .sorted(
                Comparator.comparing(Span::keys, ByteString.unsignedLexicographicalComparator())
                    .thenComparing(Span::isOneKey))
            .toList();
    List<Span> spans = new ArrayList<>();
    for (Span span : sorted) {
      if (spans.isEmpty() || !spans.get(spans.size() - 1).contains(span.keys())) {
        spans.add(span);
      }
    }
    return spans;
  }

  /** The longest prefix of all keys that can match. */
  public ByteString commonPrefix() {
    List<Span> spans = spans();
    ByteString first = spans.get(0).keys();
    ByteString last = spans.get(spans.size() - 1).keys();
    int length = 0;
    while (length < Math.min(first.size(), last.size())
        && first.byteAt(length) == last.byteAt(length)) {
      length++;
    }
    return first.substring(0, length);
  }

  /** The details of an audit line. Their items are percent-encoded, and separated by spaces. */
  public static Map<String, String> auditDetails(SelectedKeys selected) {
    Map<String, String> details = new LinkedHashMap<>();
    details.put("prefixes", joined(selected.getPrefixesList()));
    details.put("patterns", joined(selected.getPatternsList()));
    details.values().removeIf(String::isEmpty);
    return details;
  }

  private static String joined(List<ByteString> items) {
    return items.stream()
        .map(item -> PercentEncoder.visible(item.toByteArray()))
        .collect(Collectors.joining(" "));
  }
}
