package io.quorate.client.admin;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** A tenant's storage usage, as of about a second ago. */
public record TenantUsage(
    String name,
    long keys,
    @Schema("Bytes of keys, their current values and their kept versions") long bytes,
    @Schema("False: a group has not reported, so `keys` and `bytes` are only lower bounds")
        boolean complete,
    @Schema("null: no limits") @Nullable StorageQuota quota,
    @Schema(
            value = "`warning` once usage reaches `warn_percent` of either limit",
            values = {"ok", "warning", "exceeded"})
        String quotaState,
    @Schema("null: the leader of one of its groups did not report it")
        @Nullable RetainedHistory history,
    @Schema("Its work in each of its groups whose leader has reported it") List<WorkShare> work,
    @Schema("The part of `bytes` that kept versions take; an estimate during a move")
        long keptBytes) {

  public TenantUsage {
    work = Lists.copyOrEmpty(work);
  }
}
