package io.quorate.cli.output;

import io.quorate.proto.bytes.ControlCharacters;
import java.lang.reflect.Constructor;
import java.lang.reflect.Method;
import java.lang.reflect.RecordComponent;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Copies a result with all its strings escaped, so that each line break in its description is the
 * command's own. A part without control characters is not copied. Pure.
 */
final class EscapedResult {
  private EscapedResult() {}

  @SuppressWarnings("unchecked") // A copy has the class or the interface of its original.
  static <T> T of(T result) {
    return (T) Objects.requireNonNull(escaped(result));
  }

  private static @Nullable Object escaped(@Nullable Object value) {
    if (value == null) {
      return null;
    }
    Object copy =
        switch (value) {
          case String text -> ControlCharacters.escape(text);
          case List<?> items -> items.stream().map(EscapedResult::escaped).toList();
          case Optional<?> optional -> optional.map(EscapedResult::escaped);
          case Map<?, ?> entries -> {
            Map<@Nullable Object, @Nullable Object> map = new LinkedHashMap<>();
            entries.forEach((key, item) -> map.put(escaped(key), escaped(item)));
            yield map;
          }
          case Record record -> withEscapedComponents(record);
          default -> value;
        };
    return copy.equals(value) ? value : copy;
  }

  private static Object withEscapedComponents(Record record) {
    RecordComponent[] components = record.getClass().getRecordComponents();
    @Nullable Object[] values = new Object[components.length];
    boolean hasChanged = false;
    try {
      for (int i = 0; i < values.length; i++) {
        Method accessor = components[i].getAccessor();
        accessor.setAccessible(true);
        Object value = accessor.invoke(record);
        values[i] = escaped(value);
        hasChanged |= !Objects.equals(values[i], value);
      }
      if (!hasChanged) {
        return record;
      }
      Constructor<?> canonical =
          record
              .getClass()
              .getDeclaredConstructor(
                  Stream.of(components).map(RecordComponent::getType).toArray(Class<?>[]::new));
      canonical.setAccessible(true);
      return canonical.newInstance(values);
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("can't copy " + record.getClass(), e);
    }
  }
}
