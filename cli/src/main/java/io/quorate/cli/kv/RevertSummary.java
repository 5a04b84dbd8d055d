package io.quorate.cli.kv;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.quorate.cli.output.MatchLines;
import io.quorate.cli.output.RecordFormatter;
import io.quorate.client.admin.KeyMatch;
import io.quorate.client.admin.RevertPreview.RevertedKey;
import io.quorate.model.kv.RevertEffect;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The output of {@code quorate kv revert}.
 *
 * @param deleted keys that were created after the target time
 * @param undecided of a preview: keys whose earlier state is not known; a job counts them as
 *     skipped
 * @param asOf the time that was reached; null if a position named the state
 * @param keys of a preview: the first keys of each effect
 * @param jobId null for a preview
 * @param partial whether the preview has compared only the first keys
 * @param matchedPrefixes of a preview with several prefixes or patterns
 */
record RevertSummary(
    long restored,
    long deleted,
    long skipped,
    long undecided,
    @Nullable String asOf,
    String position,
    List<RevertedKey> keys,
    @Nullable String jobId,
    boolean partial,
    @Nullable String warning,
    @JsonInclude(JsonInclude.Include.NON_EMPTY) List<KeyMatch> matchedPrefixes) {
  String keyLines() {
    StringBuilder lines = new StringBuilder(MatchLines.ofPrefixes(matchedPrefixes));
    if (!matchedPrefixes.isEmpty() && !keys.isEmpty()) {
      lines.append("Keys:\n");
    }
    for (RevertedKey key : keys) {
      lines.append(
          "  %-9s  %s%s\n"
              .formatted(
                  key.effect(),
                  RecordFormatter.text(key.key()),
                  key.effect().equals(RevertEffect.SKIP.text()) ? "  (earlier version lost)" : ""));
    }
    long others = restored + deleted + skipped + undecided - keys.size();
    if (others > 0) {
      lines.append("  and ").append(others).append(" more, which a higher --limit lists\n");
    }
    if (restored > 0 && deleted > 0) {
      lines.append("To keep all keys that exist now, add --only-deleted.\n");
    }
    return lines.toString();
  }

  /** Names the keys of this preview that a job has left alone, out of {@code total}. */
  String skippedLines(long total) {
    StringBuilder lines = new StringBuilder();
    long others = total;
    for (RevertedKey key : keys) {
      others--;
      lines.append(
          "left alone: %s (%s)\n"
              .formatted(
                  RecordFormatter.text(key.key()),
                  switch (key.effect()) {
                    case RevertEffect.UNDECIDED -> "its earlier state is not known";
                    case "skip" ->
                        "its earlier value was purged, or is kept without its TTL or lease";
                    default -> "a client has changed it meanwhile, or has revoked its lease";
                  }));
    }
    if (others > 0) {
      lines.append(
          "left alone: %s more, which --dry-run lists with a higher --limit\n".formatted(others));
    }
    return lines.toString();
  }

  @Override
  public String toString() {
    return (partial ? "at least " : "")
        + "%s restored, %s deleted that were created since, %s left alone%s; as of %s"
            .formatted(
                restored,
                deleted,
                skipped,
                undecided == 0 ? "" : ", " + undecided + " undecided",
                asOf == null ? position : asOf);
  }
}
