package io.quorate.cli.machine;

import io.quorate.cli.Shell;
import io.quorate.cli.job.JobWait;
import io.quorate.client.Admin;
import io.quorate.client.admin.BackupRequests.CreateBackup;
import io.quorate.client.admin.BackupRequests.TryBackup;
import io.quorate.client.admin.JobInfo;
import io.quorate.client.admin.MemberRequests.ListJobs;
import io.quorate.model.access.Principal;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import java.util.function.Supplier;

/**
 * Makes and tests the first backup of a new or rebuilt cluster, which proves that its store works.
 */
record FirstBackup(Shell shell, Admin admin) {
  private static final String REPEAT = "Remove the cause, and repeat this command";
  private static final int MAX_ATTEMPTS = 20;

  void run() {
    shell.say("Making and testing a first backup...");
    JobInfo made = complete(() -> admin.call(new CreateBackup(Principal.SYSTEM_TENANT)));
    var _ = complete(() -> admin.call(new TryBackup(made.target().substring("backup/".length()))));
  }

  private JobInfo complete(Supplier<JobInfo> begin) {
    JobWait jobs = new JobWait(shell, admin);
    Runnable awaitOthers =
        () ->
            admin.call(new ListJobs()).stream()
                .filter(job -> !job.hasEnded())
                .forEach(jobs::untilEnded);
    return jobs.requireOk(afterOthers(awaitOthers, begin), REPEAT);
  }

  /**
   * Begins a job that others exclude. An interrupted command leaves such a job, and a restored
   * schedule can begin one at any moment.
   */
  static <T> T afterOthers(Runnable awaitOthers, Supplier<T> begin) {
    for (int attempt = 1; ; attempt++) {
      awaitOthers.run();
      try {
        return begin.get();
      } catch (QuorateException e) {
        if (e.code() != ErrorCode.CHANGE_IN_PROGRESS) {
          throw e;
        } else if (attempt == MAX_ATTEMPTS) {
          throw e.code().error(e.detail() + ". Then repeat this command", e);
        }
      }
    }
  }
}
