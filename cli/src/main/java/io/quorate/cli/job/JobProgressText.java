package io.quorate.cli.job;

import io.quorate.cli.output.Units;
import io.quorate.client.admin.JobInfo;
import io.quorate.client.admin.JobTransfer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Describes a running job in one line: its phase, its bytes, and a priority other than normal. */
final class JobProgressText {
  private JobProgressText() {}

  /** Returns null if there is nothing to say, as for a job that has ended. */
  static @Nullable String of(JobInfo job) {
    List<String> parts = new ArrayList<>();
    if (job.progress() != null) {
      parts.add(job.progress());
    }
    if (job.transfer() != null) {
      parts.add(of(job.transfer()));
    }
    if (!job.hasEnded() && !job.priority().equals(JobInfo.NORMAL)) {
      parts.add(job.priority() + " priority");
    }
    return parts.isEmpty() ? null : String.join("; ", parts);
  }

  private static String of(JobTransfer transfer) {
    String text =
        "%s of %s (%s%%), %s/s"
            .formatted(
                Units.bytes(transfer.bytesDone()),
                Units.bytes(transfer.bytesTotal()),
                100 * transfer.bytesDone() / Math.max(1, transfer.bytesTotal()),
                Units.bytes(transfer.bytesPerSecond()));
    Long seconds = transfer.secondsLeft();
    return seconds == null ? text : text + ", " + Units.duration(1_000 * seconds) + " left";
  }
}
