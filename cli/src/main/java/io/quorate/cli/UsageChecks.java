package io.quorate.cli;

import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** Validates command-line options; a failed check is a usage error. */
public final class UsageChecks {
  private UsageChecks() {}

  /** Checks that a number, if given, is in the inclusive range. */
  public static void check(String option, @Nullable Number number, long least, long most) {
    long value = number == null ? least : number.longValue();
    check(
        value >= least && value <= most,
        most == Long.MAX_VALUE
            ? String.format(Locale.ROOT, "invalid %s: %,d is less than %,d", option, value, least)
            : String.format(
                Locale.ROOT,
                "invalid %s: %,d is not between %,d and %,d",
                option,
                value,
                least,
                most));
  }

  public static void check(boolean holds, String message) {
    if (!holds) {
      throw CliException.usage(message);
    }
  }
}
