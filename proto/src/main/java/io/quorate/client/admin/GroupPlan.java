package io.quorate.client.admin;

import java.util.List;

/** The planned effect of a membership change on one group. */
public record GroupPlan(
    String groupId,
    @Schema("After the change") List<String> voters,
    @Schema("After the change") List<String> learners,
    @Schema("Voter failures tolerated before the change") int failuresToleratedBefore,
    @Schema("Voter failures tolerated after the change") int failuresTolerated,
    @Schema("Bytes to copy to new members") long copyBytes,
    List<String> warnings,
    @Schema("Before the change") List<String> votersBefore) {
  public GroupPlan {
    votersBefore = Lists.copyOrEmpty(votersBefore);
    voters = Lists.copyOrEmpty(voters);
    learners = Lists.copyOrEmpty(learners);
    warnings = Lists.copyOrEmpty(warnings);
  }

  /** Without the voters before the change. */
  public GroupPlan(
      String groupId,
      List<String> voters,
      List<String> learners,
      int failuresToleratedBefore,
      int failuresTolerated,
      long copyBytes,
      List<String> warnings) {
    this(
        groupId,
        voters,
        learners,
        failuresToleratedBefore,
        failuresTolerated,
        copyBytes,
        warnings,
        List.of());
  }
}
