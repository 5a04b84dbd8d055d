package io.quorate.gateway.admin.cluster;

import io.quorate.client.admin.JobInfo;
import io.quorate.client.admin.MemberRequests.CancelJob;
import io.quorate.client.admin.MemberRequests.GetJob;
import io.quorate.client.admin.MemberRequests.ListJobs;
import io.quorate.client.admin.MemberRequests.UpdateJob;
import io.quorate.gateway.admin.action.ActionRoutes;
import io.quorate.gateway.admin.action.ActionRoutes.Call;
import io.quorate.gateway.admin.health.ClusterView;
import io.quorate.gateway.catalog.CatalogClient;
import io.quorate.internal.v1.CancelJobRequest;
import io.quorate.internal.v1.CatalogChange;
import io.quorate.internal.v1.CatalogChanged;
import io.quorate.internal.v1.JobRecord;
import io.quorate.internal.v1.UpdateJobRequest;
import io.quorate.model.access.Principal;
import io.quorate.model.catalog.CatalogKeys;
import io.quorate.model.catalog.JobPriorities;
import io.quorate.model.job.Job;
import io.quorate.model.job.RevertJob;
import io.quorate.proto.auth.Permission;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.vertx.core.Future;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Actions that list, show, update and cancel jobs of every kind. One per event loop.
 *
 * @param views supplies a recent view of the cluster
 */
public record JobActions(CatalogClient client, Supplier<Future<ClusterView>> views) {
  public void mount(ActionRoutes routes) {
    routes.serve(ListJobs.class, call -> jobs());
    routes.serve(GetJob.class, call -> job(call.caller(), call.request().job()));
    routes.serve(UpdateJob.class, this::updateJob);
    routes.serve(CancelJob.class, this::cancel);
  }

  /** Submits a change that starts or updates a job, and returns the job. */
  static Future<JobInfo> begin(CatalogClient client, Call<?> call, CatalogChange.Builder change) {
    return call.submit(client, change)
        .map(CatalogChanged::getJob)
        .map(job -> call.request().dryRun() ? job.toBuilder().clearJobId().build() : job)
        .map(job -> Job.of(job).info());
  }

  private Future<List<JobInfo>> jobs() {
    return views
        .get()
        .compose(view ->
            client
                .all(CatalogKeys.ENDED_JOBS, JobRecord.parser())
                .map(ended ->
                    newestFirst(view.jobs(), ended.stream().map(Job::of).map(Job::info).toList())));
  }

  /** Lists the wanted ones of running and ended jobs, highest id first. */
  public static Future<Collection<JobRecord>> withEnded(
      CatalogClient client, List<JobRecord> running, Predicate<JobRecord> isWanted) {
    return client
        .all(CatalogKeys.ENDED_JOBS, JobRecord.parser())
        .map(ended -> {
          Map<Long, JobRecord> jobs = new TreeMap<>(Comparator.reverseOrder());
          Stream.concat(running.stream(), ended.stream())
              .filter(isWanted)
              .forEach(job -> jobs.put(job.getJobId(), job));
          return jobs.values();
        });
  }

  /** Merges two listings. A job that ended between them is in both, and is shown as ended. */
  public static List<JobInfo> newestFirst(List<JobInfo> running, List<JobInfo> ended) {
    Set<JobInfo> jobs = new TreeSet<>(JobInfo.NEWEST_FIRST);
    jobs.addAll(ended);
    jobs.addAll(running);
    return List.copyOf(jobs);
  }

  /** Looks up a job among the running, then the ended ones: jobs move only in that direction. */
  public static Future<Optional<JobRecord>> findJob(CatalogClient client, String name) {
    long jobId = number(name);
    return client
        .get(CatalogKeys.runningJob(jobId), JobRecord.parser())
        .compose(running ->
            running.isPresent()
                ? Future.succeededFuture(running)
                : client.get(CatalogKeys.endedJob(jobId), JobRecord.parser()));
  }

  public Future<JobInfo> job(Principal caller, String name) {
    long jobId = number(name);
    return findJob(client, name)
        .compose(found -> {
          JobRecord job = found.filter(any -> maySee(caller, any)).orElseThrow(JobActions::noJob);
          if (job.getEndedAtMs() > 0) {
            return client.hasEnded(jobId).map(shown -> Job.of(job).info());
          }
          JobInfo info = Job.of(job).info();
          return views
              .get()
              .map(view ->
                  caller.isStaff() ? view.job(jobId).orElse(info) : view.withTransfer(info));
        });
  }

  /** The target of a revert names keys, which the role {@code backup} must not learn. */
  private static boolean maySee(Principal caller, JobRecord job) {
    return caller.isStaff()
        || (Job.of(job).isVisibleTo(caller.tenantId())
            && (!(Job.of(job) instanceof RevertJob) || caller.has(Permission.DATA_USE)));
  }

  private Future<JobInfo> updateJob(Call<UpdateJob> call) {
    var update =
        UpdateJobRequest.newBuilder()
            .setJobId(number(call.request().job()))
            .setPriority(JobPriorities.parse(call.request().priority()));
    return begin(client, call, CatalogChange.newBuilder().setUpdateJob(update));
  }

  private Future<JobInfo> cancel(Call<CancelJob> call) {
    var cancel = CancelJobRequest.newBuilder().setJobId(number(call.request().job()));
    return call.submit(client, CatalogChange.newBuilder().setCancelJob(cancel))
        .map(changed -> Job.of(changed.getJob()).info());
  }

  private static long number(String jobId) {
    try {
      return Long.parseUnsignedLong(jobId);
    } catch (NumberFormatException e) {
      throw noJob();
    }
  }

  public static QuorateException noJob() {
    return ErrorCode.NOT_FOUND.error("there is no such job");
  }
}
