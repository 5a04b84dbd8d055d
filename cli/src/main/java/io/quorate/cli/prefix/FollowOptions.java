package io.quorate.cli.prefix;

import io.quorate.cli.SelectorOptions;
import io.quorate.cli.TimeSpanArgument;
import io.quorate.cli.UsageChecks;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The prefix that a command reads, and how it follows changes. */
public final class FollowOptions {
  @Option(
      names = "--prefix",
      paramLabel = "PREFIX",
      description = "The keys. A / is added unless it ends with one of / : .")
  @Nullable String prefix;

  @Option(names = "--all-keys", description = "All keys of the tenant, instead of a prefix.")
  boolean allKeys;

  @Option(
      names = "--watch",
      description = "Follow changes, and keep the last state during an outage.")
  public boolean watch;

  @Option(names = "--allow-empty", description = "Accept a prefix that has no keys.")
  boolean allowsEmpty;

  @Option(
      names = "--debounce",
      paramLabel = "TIME",
      converter = TimeSpanArgument.class,
      description =
          "With --watch: act once no key has changed for this time, or after ten times as long (default: 500ms).")
  Duration debounce = Duration.ofMillis(500);

  @Option(
      names = "--max-outage",
      paramLabel = "TIME",
      converter = TimeSpanArgument.class,
      description = "With --watch: fail if the keys can't be read for this time (default: never).")
  public @Nullable Duration maxOutage;

  /** Options that accept every state at once. */
  public static FollowOptions immediate(
      String prefix, boolean waitsForCluster, @Nullable Duration maxOutage) {
    FollowOptions options = new FollowOptions();
    options.prefix = prefix;
    options.watch = waitsForCluster;
    options.allowsEmpty = true;
    options.debounce = Duration.ZERO;
    options.maxOutage = maxOutage;
    return options;
  }

  public void check() {
    SelectorOptions.checkPrefix(prefix, "give --all-keys instead");
    UsageChecks.check(allKeys == (prefix == null), "give either --prefix or --all-keys");
  }

  public String folder() {
    return prefix == null ? "" : folder(prefix);
  }

  public static String folder(String prefix) {
    return prefix.matches("(?s)(.*[/:.])?") ? prefix : prefix + "/";
  }
}
