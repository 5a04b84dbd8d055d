package io.quorate.cli.job;

import io.quorate.cli.CliException;
import io.quorate.cli.ExitCode;
import io.quorate.cli.Shell;
import io.quorate.cli.context.ResultOptions;
import io.quorate.cli.output.StatusLine;
import io.quorate.cli.output.Table;
import io.quorate.client.Admin;
import io.quorate.client.admin.JobInfo;
import io.quorate.client.admin.MemberRequests.GetJob;
import io.quorate.client.admin.RestoreChanges;
import io.quorate.proto.error.QuorateException;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Polls a job until it ends, and retries after retryable errors. Progress is a status line on a
 * terminal, and otherwise one line per phase, repeated while data is being copied.
 *
 * @param restart called once for each node that the job needs restarted; if null, the progress asks
 *     for the restart
 */
public record JobWait(Shell shell, Admin admin, @Nullable Consumer<String> restart) {
  private static final long INTERVAL_MS = 300;

  private static final long REPEAT_NANOS = TimeUnit.SECONDS.toNanos(10);

  /** Matches the counters that change within a phase, but not names such as n1. */
  private static final Pattern COUNTS = Pattern.compile("\\b\\d+\\b");

  public JobWait(Shell shell, Admin admin) {
    this(shell, admin, null);
  }

  /** Prints a job, after its end if {@code waits}, and returns the command's exit code. */
  public int report(ResultOptions options, Table<JobInfo> table, JobInfo begun, boolean waits) {
    JobInfo job = waits ? untilEnded(begun) : begun;
    options.print(table, List.of(job));
    comment(shell, job);
    return !waits || job.state().equals("ok") ? ExitCode.OK : ExitCode.CONFLICT;
  }

  /** Says what a job's row lacks: the counts of a restore in place, and a warning. */
  public static void comment(Shell shell, JobInfo job) {
    RestoreChanges changes = job.changes();
    if (changes != null) {
      shell.say("Keys: " + RestoreChangesText.result(changes));
    }
    if (job.warning() != null) {
      shell.say("warning: " + job.warning());
    }
  }

  /** Waits for a job that is one step of a command, and fails the command unless it succeeds. */
  public JobInfo requireOk(JobInfo begun, String remedy) {
    JobInfo job = untilEnded(begun);
    if (!job.state().equals("ok")) {
      throw CliException.conflict(
          "job %s (%s) has not succeeded: %s. %s"
              .formatted(
                  job.jobId(),
                  job.description(),
                  Objects.toString(job.error(), job.state()),
                  remedy));
    }
    comment(shell, job);
    return job;
  }

  /** Waits until the job ends. An interrupt stops the wait, not the job. */
  public JobInfo untilEnded(JobInfo job) {
    return untilEnded(job, () -> admin.call(new GetJob(job.jobId())));
  }

  /** As {@link #untilEnded(JobInfo)}, for a job that has a route of its own. */
  public JobInfo untilEnded(JobInfo job, Supplier<JobInfo> poll) {
    StatusLine line = new StatusLine(shell);
    JobInfo now = job;
    String restarting = null;
    String phase = "";
    long saidNanos = System.nanoTime();
    while (!now.hasEnded()) {
      String node = now.restart();
      if (restart != null && node != null && !node.equals(restarting)) {
        restarting = node;
        line.clear();
        restart.accept(node);
      }
      String progress = Objects.requireNonNullElse(now.progress(), "");
      String text =
          "job %s, %s: %s"
              .formatted(
                  now.jobId(),
                  now.target(),
                  Objects.requireNonNullElse(JobProgressText.of(now), ""));
      if (restart != null && node != null) {
        text = text.replace("restart " + node + " now", "waiting until " + node + " is back");
      }
      String next = COUNTS.matcher(progress).replaceAll("");
      if (line.isSeen()) {
        line.show(text);
      } else if (!next.equals(phase)
          || (now.transfer() != null && System.nanoTime() - saidNanos > REPEAT_NANOS)) {
        shell.say(text);
        saidNanos = System.nanoTime();
      }
      phase = next;
      try {
        TimeUnit.MILLISECONDS.sleep(INTERVAL_MS);
        now = poll.get();
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        line.clear();
        return now;
      } catch (QuorateException e) {
        // The job continues during a failover of the gateway or the catalog leader.
        if (!e.code().retryable()) {
          throw e;
        }
      }
    }
    line.clear();
    return now;
  }
}
