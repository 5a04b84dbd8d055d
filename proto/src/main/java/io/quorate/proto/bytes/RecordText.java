package io.quorate.proto.bytes;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.lang.reflect.RecordComponent;
import java.util.Arrays;
import java.util.List;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;

/**
 * The {@code toString} of public records that have arrays. Keys are shown as text. A component
 * named {@code value} can be large or secret, so only its size is shown.
 */
public final class RecordText {
  private RecordText() {}

  /** Returns a text such as {@code KeyValue[key=config/db, value=<12 bytes>, version=1]}. */
  public static String of(Record record) {
    StringJoiner text = new StringJoiner(", ", record.getClass().getSimpleName() + "[", "]");
    for (RecordComponent component : record.getClass().getRecordComponents()) {
      String name = component.getName();
      try {
        text.add(name + "=" + show(name, component.getAccessor().invoke(record)));
      } catch (ReflectiveOperationException e) {
        throw new IllegalArgumentException("can't read " + name + " of " + record.getClass(), e);
      }
    }
    return text.toString();
  }

  private static String show(String name, @Nullable Object content) {
    if (content instanceof byte[] bytes) {
      return name.equals("value") ? "<" + bytes.length + " bytes>" : key(bytes);
    }
    if (content instanceof List<?> items) {
      return items.stream().map(item -> show(name, item)).toList().toString();
    }
    return content instanceof long[] numbers ? Arrays.toString(numbers) : String.valueOf(content);
  }

  /** A key that is binary, or that would break a line of a log, is percent-encoded. */
  public static String key(byte[] key) {
    String text = new String(key, UTF_8);
    boolean isPlain = Utf8.isValid(key) && text.chars().noneMatch(Character::isISOControl);
    return isPlain ? text : PercentEncoder.visible(key);
  }
}
