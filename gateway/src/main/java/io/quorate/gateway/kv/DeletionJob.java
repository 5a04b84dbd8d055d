package io.quorate.gateway.kv;

import com.google.protobuf.ByteString;
import io.quorate.gateway.batch.Dispatcher;
import io.quorate.gateway.catalog.CatalogClient;
import io.quorate.gateway.data.RequestKey;
import io.quorate.gateway.problem.Problems;
import io.quorate.internal.v1.Actor;
import io.quorate.internal.v1.CatalogChange;
import io.quorate.internal.v1.CatalogChanged;
import io.quorate.internal.v1.JobRecord;
import io.quorate.internal.v1.RevertScope;
import io.quorate.model.catalog.CatalogKeys;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.key.KeyPrefix;
import io.quorate.proto.key.KeyRange;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.Arrays;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.TimeUnit;

/**
 * Deletes a range that does not fit into a transaction, by a job that pauses the tenant. Once the
 * job has begun, it ends by itself, whatever happens to the client or this gateway. Used on one
 * event loop.
 */
public record DeletionJob(Dispatcher dispatcher, CatalogClient catalog, int timeoutMs) {
  private static final long POLL_MS = 50;

  /**
   * The result of a deletion.
   *
   * @param before each group's last revision with the keys
   */
  public record Deleted(long keys, Map<String, Long> before) {}

  /** Whether a transaction has failed only because of its size. */
  public static boolean isTooLarge(Throwable failure) {
    ErrorCode code = Problems.codeOf(failure);
    return code == ErrorCode.RANGE_TOO_LARGE || code == ErrorCode.PAYLOAD_TOO_LARGE;
  }

  /** The caller must be allowed to write the range. Fails with a {@link QuorateException}. */
  public Future<Deleted> run(Actor actor, RequestKey request, KeyRange range) {
    int shared =
        range.end().length == 0 ? 0 : Math.max(0, Arrays.mismatch(range.start(), range.end()));
    boolean isPrefix = Arrays.equals(range.end(), KeyPrefix.end(range.start()));
    RevertScope.Builder scope =
        RevertScope.newBuilder()
            .setTenantId(request.tenantId())
            .setKeys(
                ByteString.copyFrom(range.start(), 0, isPrefix ? range.start().length : shared));
    scope
        .getDeletionBuilder()
        .setRequestId(
            Objects.requireNonNullElseGet(request.key(), () -> UUID.randomUUID().toString()))
        .getRangeBuilder()
        .setStart(ByteString.copyFrom(range.start()))
        .setEnd(ByteString.copyFrom(range.end()));
    long endNanos = dispatcher.timer().nanoTime() + TimeUnit.MILLISECONDS.toNanos(timeoutMs);
    Promise<JobRecord> ended = Promise.promise();
    begin(actor, scope.build(), endNanos, 0)
        .onComplete(job -> await(job, endNanos, ended), ended::fail);
    return ended.future().map(DeletionJob::resultOf);
  }

  /** A job of other keys of the tenant can exclude this one for a moment. */
  private Future<JobRecord> begin(Actor actor, RevertScope scope, long endNanos, int failures) {
    return catalog
        .change(actor, CatalogChange.newBuilder().setRevert(scope))
        .map(CatalogChanged::getJob)
        .recover(failure -> {
          ErrorCode code = Problems.codeOf(failure);
          return (code == ErrorCode.CHANGE_IN_PROGRESS || code == ErrorCode.TOO_MANY_REQUESTS)
                  && !isOver(endNanos)
              ? dispatcher
                  .timer()
                  .after(POLL_MS << Math.min(failures, 4))
                  .compose(_ -> begin(actor, scope, endNanos, failures + 1))
              : Future.failedFuture(failure);
        });
  }

  private void await(JobRecord job, long endNanos, Promise<JobRecord> ended) {
    if (job.getEndedAtMs() > 0) {
      ended.complete(job);
    } else if (isOver(endNanos)) {
      ended.fail(
          ErrorCode.OUTCOME_UNKNOWN.error(
              "job %s is still deleting the keys, and will delete all of them or none"
                  .formatted(job.getJobId())));
    } else {
      // The job continues while the catalog can't be read, so a failed poll is only repeated.
      dispatcher
          .timer()
          .after(POLL_MS)
          .compose(_ -> catalog.get(CatalogKeys.endedJob(job.getJobId()), JobRecord.parser()))
          .onComplete(
              found -> await(found.orElse(job), endNanos, ended), _ -> await(job, endNanos, ended));
    }
  }

  private boolean isOver(long endNanos) {
    return dispatcher.timer().nanoTime() - endNanos >= 0;
  }

  private static Deleted resultOf(JobRecord job) {
    if (job.getResult().equals("ok")) {
      return new Deleted(job.getRevert().getDone().getDeleted(), job.getRevert().getPausedAtMap());
    }
    throw ErrorCode.CONFLICT.error(
        "job %s: %s"
            .formatted(
                job.getJobId(),
                job.getError().isEmpty()
                    ? "it was cancelled, and nothing was deleted"
                    : job.getError()));
  }
}
