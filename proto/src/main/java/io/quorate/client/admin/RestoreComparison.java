package io.quorate.client.admin;

import io.quorate.client.admin.RevertPreview.RevertedKey;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** What a restore in place would change, if it began now. */
public record RestoreComparison(
    @Schema("Lower bounds if `incomplete` is set; null with a `failure`")
        @Nullable RestoreChanges changes,
    @Schema("The first 20 keys of each effect; null unless the caller may read the tenant's keys")
        @Nullable List<RevertedKey> keys,
    @Schema("Why some or all keys were not compared; null: all were") @Nullable String incomplete,
    @Schema("Why the restore would fail; null: no reason was found") @Nullable String failure) {
  /** The most keys that are named for each effect. */
  public static final int NAMED_KEYS = 20;
}
