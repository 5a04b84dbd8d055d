package io.quorate.proto.admin;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.PropertyNamingStrategies.SnakeCaseStrategy;
import io.quorate.client.admin.Schema;
import io.quorate.proto.time.TimeSpan;
import java.lang.reflect.AnnotatedParameterizedType;
import java.lang.reflect.AnnotatedType;
import java.lang.reflect.RecordComponent;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A member of a JSON object, as a record component declares it; or an item of a list.
 *
 * @param isNullable whether it may be null
 * @param isLeftOut whether responses omit it when it is null
 */
public record Member(
    String name, AnnotatedType type, Schema schema, boolean isNullable, boolean isLeftOut) {

  private static final int MAX_ITEMS = 1_000;

  /** Supplies the default schema for components without the annotation. */
  private record Plain(@Schema Object value) {}

  private static final Schema PLAIN =
      Plain.class.getRecordComponents()[0].getAnnotation(Schema.class);

  /** The members of a record, in declaration order. */
  public static List<Member> of(Class<?> type) {
    return Arrays.stream(type.getRecordComponents()).map(Member::of).toList();
  }

  private static Member of(RecordComponent component) {
    JsonProperty renamed = component.getAccessor().getAnnotation(JsonProperty.class);
    return new Member(
        renamed == null
            ? SnakeCaseStrategy.INSTANCE.translate(component.getName())
            : renamed.value(),
        component.getAnnotatedType(),
        schemaOf(component),
        component.getAnnotatedType().isAnnotationPresent(Nullable.class),
        component.getAccessor().isAnnotationPresent(JsonInclude.class)
            || component.getDeclaringRecord().isAnnotationPresent(JsonInclude.class));
  }

  private static Schema schemaOf(RecordComponent component) {
    return Arrays.stream(component.getAnnotations())
        .map(it -> it instanceof Schema own ? own : it.annotationType().getAnnotation(Schema.class))
        .filter(Objects::nonNull)
        .findFirst()
        .orElse(PLAIN);
  }

  /** The class of the value; {@code List} for lists. */
  public Class<?> rawType() {
    return type instanceof AnnotatedParameterizedType ? List.class : (Class<?>) type.getType();
  }

  /** Whether a request may omit it. An omitted list is empty, an omitted flag false. */
  public boolean isOptional() {
    return isNullable || rawType() == List.class || isBoolean();
  }

  /** This member as non-nullable. */
  public Member present() {
    return new Member(name, type, schema, false, isLeftOut);
  }

  /** The item of a list, as a member. */
  public Member item() {
    AnnotatedType item = ((AnnotatedParameterizedType) type).getAnnotatedActualTypeArguments()[0];
    return new Member(name, item, schema, false, false);
  }

  public boolean isInteger() {
    return List.of(long.class, Long.class, int.class, Integer.class).contains(rawType());
  }

  /** The maximum of a number, capped to the range of its Java type. */
  public long maximum() {
    boolean isShort = rawType() == int.class || rawType() == Integer.class;
    return isShort ? Math.min(schema.maximum(), Integer.MAX_VALUE) : schema.maximum();
  }

  public boolean isBoolean() {
    return rawType() == boolean.class || rawType() == Boolean.class;
  }

  /**
   * What the value must be, if it violates the schema. Items and nested members are not checked.
   */
  public Optional<String> violation(JsonNode value) {
    if (rawType() == String.class) {
      return violation(value.isTextual() ? value.textValue() : "");
    } else if (isInteger()) {
      return unless(
          value.isIntegralNumber()
              && value.canConvertToLong()
              && value.longValue() >= schema.minimum()
              && value.longValue() <= maximum(),
          maximum() == Long.MAX_VALUE
              ? "an integer of at least " + schema.minimum()
              : "an integer from " + schema.minimum() + " to " + maximum());
    } else if (rawType() == byte[].class) {
      return unless(ApiJson.isBytes(value), "a string or {\"base64\": …}");
    } else if (isBoolean()) {
      return unless(value.isBoolean(), "true or false");
    } else if (rawType() == List.class) {
      return unless(
          value.isArray() && value.size() <= MAX_ITEMS,
          "a list of " + MAX_ITEMS + " items at most");
    }
    return Optional.empty();
  }

  private Optional<String> violation(String text) {
    if (text.isEmpty() || text.length() > schema.maxLength()) {
      return Optional.of("a string of 1 to " + schema.maxLength() + " characters");
    }
    if (schema.format().equals(Schema.TIME_SPAN)
        && TimeSpan.parseMs(text).orElse(-1) < schema.minimum()) {
      return Optional.of(
          "a time span such as 90s, 10m or 365d" + (schema.minimum() > 0 ? ", and not zero" : ""));
    }
    List<String> values = List.of(schema.values());
    return unless(values.isEmpty() || values.contains(text), "one of " + String.join(", ", values));
  }

  private static Optional<String> unless(boolean isValid, String expected) {
    return isValid ? Optional.empty() : Optional.of(expected);
  }
}
