package io.quorate.cli;

import io.quorate.model.watch.Positions;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.time.TimeSpan;
import io.quorate.proto.time.TimeText;
import java.lang.management.ManagementFactory;
import java.time.ZoneId;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/**
 * A time on the command line, in the forms of {@link TimeText}. A time without a zone is in the
 * zone of this computer. An age counts from the start of the command, but is measured on the
 * cluster's clock.
 */
public final class TimeArgument {
  /** The first part of the description of an option. */
  public static final String FORMS =
      "an age such as 5m, or a time such as 2026-12-31T14:05:00Z or '2026-12-31 15:05' (local)";

  /** The largest number that a time span can have. */
  private static final long MAX_SPAN = 999_999_999;

  private static volatile boolean ownsProcess;

  private final String fixed;
  private final OptionalLong ageMs;
  private final long startNanos =
      System.nanoTime()
          - TimeUnit.MILLISECONDS.toNanos(
              ownsProcess ? ManagementFactory.getRuntimeMXBean().getUptime() : 0);

  private TimeArgument(String fixed, OptionalLong ageMs) {
    this.fixed = fixed;
    this.ageMs = ageMs;
  }

  /** Makes ages count from the start of the JVM, which takes seconds on a busy computer. */
  public static void countFromProcessStart() {
    ownsProcess = true;
  }

  /** Whether this is the age zero. */
  public boolean isNow() {
    return ageMs.equals(OptionalLong.of(0));
  }

  /** The text for a request that is sent now. */
  public String forRequest() {
    if (ageMs.isEmpty()) {
      return fixed;
    }
    long ms = ageMs.getAsLong() + TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos);
    return ms <= MAX_SPAN ? ms + "ms" : Math.min(MAX_SPAN, ms / 1_000) + "s";
  }

  /**
   * A text that means the same in several requests. It measures an age on this computer's clock.
   */
  public String absolute() {
    return fixed;
  }

  /** Parses a time. A bare number could be an age, a year or a revision, so only 0 is accepted. */
  public static class Parser implements ITypeConverter<TimeArgument> {
    @Override
    public TimeArgument convert(String given) {
      String text = given.strip().equals("0") ? "0s" : given.strip();
      if (text.matches("[0-9]+")) {
        String position = "g1:" + text;
        throw new TypeConversionException(
            "%s has no unit; for an age, write %1$ss%s"
                .formatted(
                    text,
                    isOtherForm(position)
                        ? ", and for a revision a position such as " + position
                        : ""));
      }
      if (isOtherForm(text)) {
        return new TimeArgument(text, OptionalLong.empty());
      }
      long startMs =
          ownsProcess
              ? ManagementFactory.getRuntimeMXBean().getStartTime()
              : System.currentTimeMillis();
      try {
        return new TimeArgument(
            TimeText.parse("time \"" + given + "\"", text, startMs, ZoneId.systemDefault())
                .toString(),
            TimeSpan.parseMs(text));
      } catch (QuorateException e) {
        throw new TypeConversionException(e.detail());
      }
    }

    boolean isOtherForm(String text) {
      return false;
    }
  }

  /** Also accepts a position in the history, such as {@code g1:41,g2:17}. */
  public static final class OrPosition extends Parser {
    @Override
    boolean isOtherForm(String text) {
      return Positions.looksLike(text);
    }
  }

  /** Also accepts {@code latest}. */
  public static final class OrLatest extends Parser {
    @Override
    boolean isOtherForm(String text) {
      return text.equals("latest");
    }
  }
}
