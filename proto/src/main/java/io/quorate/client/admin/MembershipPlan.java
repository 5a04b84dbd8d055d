package io.quorate.client.admin;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** The plan of a membership change, and the job that executes it. */
public record MembershipPlan(
    List<GroupPlan> groups,
    @Schema("Null for a dry run, and where nothing is left to do") @Nullable JobInfo job,
    @Schema(
            "Pass it as `plan_id` to apply exactly this plan or nothing; null: the plan has"
                + " no id")
        @Nullable String planId) {
  public MembershipPlan {
    groups = Lists.copyOrEmpty(groups);
  }

  /** Creates a plan without an id. */
  public MembershipPlan(List<GroupPlan> groups, @Nullable JobInfo job) {
    this(groups, job, null);
  }
}
