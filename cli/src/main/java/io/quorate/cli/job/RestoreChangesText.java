package io.quorate.cli.job;

import io.quorate.cli.output.RecordFormatter;
import io.quorate.client.admin.RestoreChanges;
import io.quorate.client.admin.RestoreComparison;
import io.quorate.client.admin.RevertPreview.RevertedKey;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The keys that a restore in place would change, or has changed, in words. */
public final class RestoreChangesText {
  private RestoreChangesText() {}

  /** The named keys, one a line, and then the counts. */
  public static String preview(RestoreComparison comparison) {
    RestoreChanges changes = Objects.requireNonNull(comparison.changes());
    long all = changes.undeleted() + changes.overwritten() + changes.deleted() + changes.skipped();
    String incomplete = comparison.incomplete();
    if (all == 0) {
      return incomplete == null
          ? "No key would change."
          : "It is not known which keys would change: " + incomplete;
    }
    String counts =
        "%s to bring back, %s to change, %s to delete%s"
            .formatted(
                changes.undeleted(),
                changes.overwritten(),
                changes.deleted(),
                skipped(changes, "to skip because the backup lacks their lease"));
    return names(comparison.selectors().isEmpty() ? "" : "Keys:\n", comparison.keys(), all)
        + (incomplete == null
            ? counts
            : "At least " + counts + "\nwarning: not all keys were compared: " + incomplete);
  }

  private static String names(String heading, @Nullable List<RevertedKey> keys, long all) {
    if (keys == null) {
      return "Only the tenant's owners see the names of the keys. If you are one, add --context.\n";
    }
    StringBuilder lines = new StringBuilder(heading);
    keys.forEach(key ->
        lines.append("  %-9s  %s\n".formatted(key.effect(), RecordFormatter.text(key.key()))));
    return lines + (all > keys.size() ? "  and " + (all - keys.size()) + " more\n" : "");
  }

  static String result(RestoreChanges changes) {
    return "%s brought back, %s changed, %s deleted%s"
        .formatted(
            changes.undeleted(),
            changes.overwritten(),
            changes.deleted(),
            skipped(changes, "skipped"));
  }

  private static String skipped(RestoreChanges changes, String words) {
    return changes.skipped() == 0 ? "" : ", " + changes.skipped() + " " + words;
  }
}
