package io.quorate.client.admin;

import org.jspecify.annotations.Nullable;

/** A period without gaps. If both ends are equal, it is one state, such as that of the backup. */
public record RestorableRange(
    @Schema(format = "date-time") String from,
    @Schema(format = "date-time") String to,
    @Schema("The backup from which a restore to these times starts") String backupId,
    @Schema(
            value =
                "Why the times after it can't be restored. `pause`: the archive has their changes, but no consistent state. `missing`: it has lost"
                    + " changes. `pending`: it has not reached them yet. Null if no gap follows, or if these times are not archived",
            values = {PAUSE, MISSING, PENDING})
        @Nullable String gapAfter) {
  public static final String PAUSE = "pause";
  public static final String MISSING = "missing";
  public static final String PENDING = "pending";

  /** Creates a range without a known gap after it. */
  public RestorableRange(String from, String to, String backupId) {
    this(from, to, backupId, null);
  }
}
