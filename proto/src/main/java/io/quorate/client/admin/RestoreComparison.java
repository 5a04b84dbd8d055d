package io.quorate.client.admin;

import com.fasterxml.jackson.annotation.JsonInclude;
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
    @Schema("Why the restore would fail; null: no reason was found") @Nullable String failure,
    @Schema(
            "With `prefixes` or `patterns`: what each matches. A key counts only for the first that matches it")
        @JsonInclude(JsonInclude.Include.NON_EMPTY)
        List<KeyMatch> selectors,
    @Schema(
            "With `prefixes` or `patterns`: the first 100 prefixes that have matched; empty unless the caller may read the keys")
        @JsonInclude(JsonInclude.Include.NON_EMPTY)
        List<KeyMatch> matchedPrefixes) {
  /** The most keys that are named for each effect. */
  public static final int NAMED_KEYS = 20;

  /** An older gateway sends no matches. */
  public RestoreComparison {
    selectors = Lists.copyOrEmpty(selectors);
    matchedPrefixes = Lists.copyOrEmpty(matchedPrefixes);
  }

  /** Creates a comparison without matches. */
  public RestoreComparison(
      @Nullable RestoreChanges changes,
      @Nullable List<RevertedKey> keys,
      @Nullable String incomplete,
      @Nullable String failure) {
    this(changes, keys, incomplete, failure, List.of(), List.of());
  }
}
