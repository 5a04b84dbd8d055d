package io.quorate.client.admin;

import org.jspecify.annotations.Nullable;

/** A membership change of one group. */
public interface GroupChangeRequest extends AdminRequest<MembershipPlan> {
  String group();

  @Override
  boolean dryRun();

  /** The id of the dry run's plan to execute; null executes the current plan. */
  @Nullable String planId();

  /** The job's priority; null is normal. Only changes that copy a replica have one. */
  default @Nullable String priority() {
    return null;
  }
}
