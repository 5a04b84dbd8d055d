package io.quorate.gateway.http;

import static io.quorate.proto.error.QuorateException.invalid;
import static io.quorate.proto.error.QuorateException.invalidField;

import io.quorate.proto.bytes.PercentDecoder;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A strictly parsed query string: names must be known and unique, values are bytes. Unknown
 * parameters are rejected, since a caller would wrongly rely on an ignored one.
 *
 * @param ambiguous the parameters with a raw {@code +}, which is read as a plus sign, but which a
 *     form encoder writes for a space. A value that also has {@code %20} is not from such an
 *     encoder.
 */
public record RawQuery(Map<String, byte[]> values, Set<String> ambiguous) {
  public static final String WARNING_HEADER = "Quorate-Warning";
  public static final String PLUS_REMEDY = "write %2B for a plus sign, or %20 for a space";

  private static final List<String> KEY_PARAMETERS =
      List.of("prefix", "start", "end", "key", "contains");
  private static final RawQuery EMPTY = new RawQuery(Map.of(), Set.of());

  /**
   * Reads the query of a request target.
   *
   * @param uri the request target, query included
   * @throws QuorateException INVALID_ARGUMENT for an unknown or repeated name
   */
  public static RawQuery parse(String uri, Set<String> known) {
    int mark = uri.indexOf('?');
    if (mark < 0 || mark == uri.length() - 1) {
      return EMPTY;
    }
    Map<String, byte[]> values = new HashMap<>();
    Set<String> ambiguous = uri.indexOf('+', mark) < 0 ? null : new HashSet<>();
    int from = mark + 1;
    while (from <= uri.length()) {
      int to = uri.indexOf('&', from);
      to = to < 0 ? uri.length() : to;
      if (to > from) {
        String name = add(uri, from, to, known, values);
        if (ambiguous != null && isAmbiguous(uri.substring(from, to))) {
          ambiguous.add(name);
        }
      }
      from = to + 1;
    }
    // A loop over pages often begins with an empty token.
    values.computeIfPresent("page_token", (name, token) -> token.length == 0 ? null : token);
    return new RawQuery(values, ambiguous == null ? Set.of() : ambiguous);
  }

  private static boolean isAmbiguous(String parameter) {
    return parameter.contains("+") && !parameter.contains("%20");
  }

  /** Points out a raw {@code +} in a key or bound; null if there is none. */
  public @Nullable String warning() {
    return ambiguous.isEmpty()
        ? null
        : KEY_PARAMETERS.stream()
            .filter(ambiguous::contains)
            .findFirst()
            .map(name -> "the + in '" + name + "' was read as a plus sign; " + PLUS_REMEDY)
            .orElse(null);
  }

  public byte @Nullable [] bytes(String name) {
    return values.get(name);
  }

  public @Nullable String text(String name) {
    byte[] value = values.get(name);
    return value == null ? null : new String(value, StandardCharsets.UTF_8);
  }

  public boolean flag(String name) {
    String text = text(name);
    return switch (text == null ? "false" : text.toLowerCase(Locale.ROOT)) {
      case "true", "1" -> true;
      case "false", "0" -> false;
      default -> throw invalidField(name, "must be true or false");
    };
  }

  /** A decimal number between two bounds, or the default when it is absent. */
  public long number(String name, long min, long max, long absent) {
    String text = text(name);
    if (text == null) {
      return absent;
    }
    try {
      // parseLong also accepts signs and non-ASCII digits.
      long value = text.chars().allMatch(c -> c >= '0' && c <= '9') ? Long.parseLong(text) : -1;
      if (value >= min && value <= max) {
        return value;
      }
    } catch (NumberFormatException e) {
      throw ErrorCode.INVALID_ARGUMENT.error(range(name, min, max), e).withField(name);
    }
    throw invalid(name, range(name, min, max));
  }

  private static String range(String name, long min, long max) {
    return "'" + name + "' must be a number from " + min + " to " + max;
  }

  /** Adds a parameter, and returns its name. */
  private static String add(
      String uri, int from, int to, Set<String> known, Map<String, byte[]> values) {
    int equals = uri.indexOf('=', from);
    int nameEnd = equals < 0 || equals > to ? to : equals;
    String name = new String(PercentDecoder.decode(uri, from, nameEnd), StandardCharsets.UTF_8);
    if (!known.contains(name)) {
      throw invalid(
          known.isEmpty()
              ? "this route takes no query parameters"
              : "unknown query parameter; known are "
                  + String.join(", ", known.stream().sorted().toList()));
    }
    byte[] value = PercentDecoder.decode(uri, Math.min(nameEnd + 1, to), to);
    if (values.put(name, value) != null) {
      throw invalid(name, "query parameter '" + name + "' is repeated");
    }
    return name;
  }
}
