package io.quorate.gateway.admin;

import io.quorate.internal.v1.BackupWork;
import io.quorate.internal.v1.JobRecord;
import io.quorate.proto.auth.Principal;
import io.quorate.proto.catalog.BackupWorks;

/** Says in words what a job does. Pure. */
final class JobText {
  private JobText() {}

  static String of(JobRecord job) {
    if (job.hasBackup()) {
      return of(BackupWorks.last(job));
    } else if (job.hasRevert()) {
      return "Revert keys of " + job.getActor().getTenant();
    }
    String description = job.hasMove() ? MoveText.description(job.getMove()) : job.getDescription();
    if (!job.getAutopilotReason().isEmpty()) {
      return description + " (autopilot: " + job.getAutopilotReason() + ")";
    }
    String name = job.getTarget().substring(job.getTarget().indexOf('/') + 1);
    return switch (job.getKind()) {
      case "cluster.restart" -> "Restart nodes, one at a time";
      case "cluster.raise_revisions" -> "Raise all revisions";
      case "group.create" -> "Create the group " + name;
      case "group.recover" -> "Recover " + name + " without its quorum";
      case "member.promote" -> "Promote a learner of " + name;
      case "member.demote" -> "Demote a voter of " + name;
      case "member.repair" -> "Repair a replica of " + name;
      default -> description.isEmpty() ? "Change the replicas of " + name : description;
    };
  }

  private static String of(BackupWork work) {
    String tenant = work.getTenant().getName();
    String subject =
        !work.getGroup().isEmpty()
            ? "the group " + work.getGroup()
            : tenant.equals(Principal.SYSTEM_TENANT) ? "the cluster" : tenant;
    if (!work.getRestore()) {
      return "Back up " + subject + (work.getKeep() > 0 ? " on schedule" : "");
    } else if (work.getTrial()) {
      return "Test a backup of " + work.getSource();
    }
    return work.getOverwrite()
        ? "Restore " + subject + " in place"
        : "Restore a backup into " + subject;
  }
}
