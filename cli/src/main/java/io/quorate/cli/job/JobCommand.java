package io.quorate.cli.job;

import io.quorate.cli.CommandGroup;
import io.quorate.cli.context.ResultOptions;
import io.quorate.cli.output.Table;
import io.quorate.cli.output.Units;
import io.quorate.client.Admin;
import io.quorate.client.admin.JobInfo;
import io.quorate.client.admin.MemberRequests.CancelJob;
import io.quorate.client.admin.MemberRequests.GetJob;
import io.quorate.client.admin.MemberRequests.ListJobs;
import io.quorate.client.admin.MemberRequests.UpdateJob;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code quorate job}: long-running cluster operations. */
@Command(
    name = "job",
    header = "Follow, prioritize and cancel long operations, in the tenant \"system\".",
    footer = {
      "  quorate job list",
      "  quorate job follow 12",
      "  quorate job priority 12 high",
      "  quorate job cancel 12"
    })
public final class JobCommand extends CommandGroup {
  /** The table of a single job, which names its target. */
  public static Table<JobInfo> table() {
    return columns("TARGET", JobInfo::target)
        .withNote(job -> job.description() + (status(job) == null ? "" : ": " + status(job)));
  }

  private static Table<JobInfo> columns(String header, Function<JobInfo, String> subject) {
    return Table.of(JobInfo.class)
        .text("JOB", JobInfo::jobId)
        .text(header, subject)
        .text("STATE", JobInfo::state)
        .text("BY", JobInfo::subject)
        .text("STARTED", JobInfo::startedAt)
        .text("TOOK", JobCommand::took);
  }

  private static @Nullable String status(JobInfo job) {
    return job.error() == null ? JobProgressText.of(job) : job.error();
  }

  private static @Nullable String took(JobInfo job) {
    String endedAt = job.endedAt();
    return endedAt == null
        ? null
        : Units.duration(
            Duration.between(Instant.parse(job.startedAt()), Instant.parse(endedAt)).toMillis());
  }

  @Command(
      name = "list",
      header = "List the last 1,000 jobs, newest first.",
      footer = "  quorate job list")
  void list(@Mixin ResultOptions options) {
    options.print(
        columns("DESCRIPTION", JobInfo::description).withNote(JobCommand::status),
        options.admin().call(new ListJobs()));
  }

  @Command(name = "show", header = "Show a job.", footer = "  quorate job show 12")
  void show(
      @Mixin ResultOptions options,
      @Parameters(paramLabel = "JOB", description = "Its number.") String job) {
    JobInfo found = options.admin().call(new GetJob(job));
    options.print(table(), List.of(found));
    JobWait.comment(shell, found);
  }

  @Command(
      name = "follow",
      header = "Wait until a job has ended.",
      description = "Exit code 6 when it was cancelled or failed.",
      footer = "  quorate job follow 12")
  int follow(
      @Mixin ResultOptions options,
      @Parameters(paramLabel = "JOB", description = "Its number.") String job) {
    Admin admin = options.admin();
    return new JobWait(shell, admin).report(options, table(), admin.call(new GetJob(job)), true);
  }

  @Command(
      name = "priority",
      header = "Change the priority of a running backup, restore or membership change.",
      description = {
        "While nodes serve requests, a job of low priority works a fifth of the time. A job of",
        "normal priority pauses only briefly, and one of high priority never pauses."
      },
      footer = "  quorate job priority 12 high")
  void priority(
      @Mixin ResultOptions options,
      @Parameters(paramLabel = "JOB", description = "Its number.") String job,
      @Parameters(
              paramLabel = "PRIORITY",
              converter = PriorityOption.Name.class,
              description = "low, normal or high.")
          String priority) {
    options.print(table(), List.of(options.admin().call(new UpdateJob(job, priority))));
  }

  @Command(
      name = "cancel",
      header = "Cancel a job.",
      description =
          "Membership changes in progress are rolled back. A restore into a new tenant deletes that"
              + " tenant; an in-place restore or a revert keeps the keys it has already written,"
              + " unless it has paused its tenant.",
      footer = "  quorate job cancel 12")
  void cancel(
      @Mixin ResultOptions options,
      @Parameters(paramLabel = "JOB", description = "Its number.") String job) {
    options.print(table(), List.of(options.admin().call(new CancelJob(job))));
  }
}
