package io.quorate.cli;

import java.time.Duration;
import java.util.OptionalLong;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Parses a duration: {@code 10} (seconds), {@code 500ms}, {@code 5m}, {@code 1h30m}. */
public final class TimeSpanArgument implements ITypeConverter<Duration> {
  @Override
  public Duration convert(String text) {
    boolean isSeconds = text.matches("[0-9]+");
    OptionalLong ms = io.quorate.proto.time.TimeSpan.parseMs(isSeconds ? text + "s" : text);
    return Duration.ofMillis(
        ms.orElseThrow(() ->
            new TypeConversionException(
                "\"" + text + "\" is not a duration such as 10s, 500ms or 5m")));
  }
}
