package io.quorate.storage.control.admin.tenant;

import static io.quorate.proto.error.QuorateException.invalid;

import com.cronutils.model.CronType;
import com.cronutils.model.definition.CronDefinitionBuilder;
import com.cronutils.parser.CronParser;
import io.quorate.proto.error.QuorateException;
import java.time.DateTimeException;
import java.time.DayOfWeek;
import java.time.Month;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Normalizes cron expressions and time zones as users write them. The catalog stores the normal
 * form, which the cron parser of every release accepts, so any leader can run the schedule. Pure.
 */
final class CronText {
  static final CronParser PARSER =
      new CronParser(CronDefinitionBuilder.instanceDefinitionFor(CronType.UNIX));

  private static final Map<String, String> MACROS =
      Map.of(
          "@HOURLY", "0 * * * *",
          "@DAILY", "0 0 * * *",
          "@MIDNIGHT", "0 0 * * *",
          "@WEEKLY", "0 0 * * 0",
          "@MONTHLY", "0 0 1 * *",
          "@YEARLY", "0 0 1 1 *",
          "@ANNUALLY", "0 0 1 1 *");

  private static final Pattern RANGE =
      Pattern.compile("([0-9]{1,2}|[A-Z]{3})-([0-9]{1,2}|[A-Z]{3})(?:/([1-9][0-9]?))?");

  /**
   * A field of an expression.
   *
   * @param count the number of its values, after which a range wraps around
   * @param names of the values from 1 on
   */
  private record Field(String label, String allowed, int first, int count, List<String> names) {}

  private static final List<Field> FIELDS =
      List.of(
          new Field("minute", "0 to 59", 0, 60, List.of()),
          new Field("hour", "0 to 23", 0, 24, List.of()),
          new Field("day of month", "1 to 31", 1, 31, List.of()),
          new Field("month", "1 to 12 or JAN to DEC", 1, 12, names(Month.values())),
          new Field("day of week", "0 to 7 or SUN to SAT", 0, 7, names(DayOfWeek.values())));

  private CronText() {}

  private static List<String> names(Enum<?>[] values) {
    return Arrays.stream(values).map(Enum::name).toList();
  }

  /** Expands macros and ranges that wrap around; fails with the name of an invalid field. */
  static String expression(String text) {
    String upper = text.strip().toUpperCase(Locale.ROOT);
    String[] fields = MACROS.getOrDefault(upper, upper).split("\\s+", -1);
    if (fields.length != FIELDS.size()) {
      throw invalid(
          "invalid schedule: \"%s\" must have five fields (minute, hour, day of month, month, day of week), such as \"0 3 * * *\", or be @hourly, @daily, @weekly, @monthly or @yearly"
              .formatted(text));
    }
    return IntStream.range(0, fields.length)
        .mapToObj(i -> field(fields[i], i))
        .collect(Collectors.joining(" "));
  }

  private static String field(String text, int index) {
    Field field = FIELDS.get(index);
    String abbreviated = text.equals("?") ? "*" : text;
    for (String name : field.names()) {
      abbreviated = abbreviated.replace(name, name.substring(0, 3));
    }
    List<String> items = new ArrayList<>();
    for (String item : abbreviated.split(",", -1)) {
      if (item.isEmpty()) {
        throw invalidField(text, field);
      }
      items.add(unwrapped(item, field));
    }
    String[] alone = {"*", "*", "*", "*", "*"};
    alone[index] = String.join(",", items);
    try {
      var _ = PARSER.parse(String.join(" ", alone));
    } catch (IllegalArgumentException | IndexOutOfBoundsException e) {
      throw invalidField(text, field);
    }
    return alone[index];
  }

  private static QuorateException invalidField(String text, Field field) {
    return invalid(
        "invalid schedule: the %s is \"%s\"; use *, values from %s, ranges (1-5), lists (1,3) or steps (*/2)"
            .formatted(field.label(), text, field.allowed()));
  }

  /** Lists the values of a range that wraps around. The parser's Sunday is 7, so SUN-THU does. */
  private static String unwrapped(String item, Field field) {
    Matcher range = RANGE.matcher(item);
    if (!range.matches()) {
      return item;
    }
    int from = value(range.group(1), field);
    int to = value(range.group(2), field);
    int last = Math.max(field.first() + field.count() - 1, field.names().size());
    if (from <= to || to < field.first() || from > last) {
      return item;
    }
    int step = range.group(3) == null ? 1 : Integer.parseInt(range.group(3));
    return IntStream.iterate(from, value -> value <= to + field.count(), value -> value + step)
        .mapToObj(
            value -> Integer.toString(field.first() + (value - field.first()) % field.count()))
        .collect(Collectors.joining(","));
  }

  /** The number of a value; -1 for an unknown name. */
  private static int value(String text, Field field) {
    if (Character.isDigit(text.charAt(0))) {
      return Integer.parseInt(text);
    }
    return IntStream.rangeClosed(1, field.names().size())
        .filter(number -> field.names().get(number - 1).startsWith(text))
        .findFirst()
        .orElse(-1);
  }

  /** Returns the id of a time zone whose name is given in any case. */
  static String timeZone(String text) {
    String name = text.strip();
    try {
      return ZoneId.getAvailableZoneIds().stream()
          .filter(name::equalsIgnoreCase)
          .findAny()
          .orElseGet(() -> ZoneId.of(name.toUpperCase(Locale.ROOT)).getId());
    } catch (DateTimeException e) {
      throw invalid(
          "invalid schedule: the time zone \"%s\" is unknown; use a name such as Europe/Berlin or UTC, or an offset such as +02:00"
              .formatted(text));
    }
  }
}
