package io.quorate.system.move;

import io.quorate.client.QuorateClient;
import io.quorate.client.admin.JobInfo;
import io.quorate.client.admin.MemberRequests.GetJob;
import io.quorate.client.admin.MoveRequests.ListShards;
import io.quorate.client.admin.MoveRequests.MoveTenant;
import io.quorate.client.admin.MoveRequests.ShardRange;
import io.quorate.system.harness.Await;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/** Starts moves and waits for jobs, as staff. */
public record Moves(QuorateClient staff) implements AutoCloseable {
  public JobInfo start(String tenant, String group, String shards) {
    return staff.admin().call(new MoveTenant(tenant, group, shards, false, null)).job();
  }

  /** Moves all shards, and returns the job; null if they are in that group already. */
  public JobInfo move(String tenant, String group) throws InterruptedException {
    return move(tenant, group, null);
  }

  /** The same for a range of shards, such as {@code 0-7}. */
  public JobInfo move(String tenant, String group, String shards) throws InterruptedException {
    JobInfo job = start(tenant, group, shards);
    return job == null ? null : awaitOk(job);
  }

  public JobInfo awaitOk(JobInfo job) throws InterruptedException {
    JobInfo ended = awaitEnd(job);
    if (!ended.state().equals("ok")) {
      throw new AssertionError(ended);
    }
    return ended;
  }

  public JobInfo awaitEnd(JobInfo job) throws InterruptedException {
    return Await.until(
        "job " + job.jobId() + " ends",
        Duration.ofMinutes(3),
        () -> staff.admin().call(new GetJob(job.jobId())),
        JobInfo::hasEnded);
  }

  public List<ShardRange> shards(String tenant) {
    return staff.admin().call(new ListShards(tenant));
  }

  /** The group of each of a tenant's shards. */
  public List<String> owners(String tenant) {
    List<String> owners = new ArrayList<>();
    for (ShardRange range : shards(tenant)) {
      owners.addAll(Collections.nCopies(range.lastShard() - range.firstShard() + 1, range.group()));
    }
    return owners;
  }

  @Override
  public void close() {
    staff.close();
  }
}
