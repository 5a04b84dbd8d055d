package io.quorate.storage.control.job.revert;

import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.JobRecord;
import io.quorate.internal.v1.RevertCounts;
import io.quorate.internal.v1.RevertWork;
import io.quorate.model.kv.RevertEffect;
import io.quorate.model.routing.TenantRoute;
import io.quorate.proto.op.Compare;
import io.quorate.proto.op.Lifetime;
import io.quorate.proto.op.Limits;
import io.quorate.proto.op.Operation;
import io.quorate.proto.op.Outcome;
import io.quorate.proto.op.Txn;
import io.quorate.proto.op.TxnStep;
import io.quorate.storage.background.backup.rows.KeyDifference;
import io.quorate.storage.background.backup.rows.WriteBatch;
import io.quorate.storage.data.command.Command;
import io.quorate.storage.data.command.CommandResult;
import io.quorate.storage.data.group.Group;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * All writes of a small revert as one transaction, which requires that none of its keys has changed
 * since the request. The groups' own writes have the same condition for each key, so they can
 * follow an attempt with any outcome. Blocks; not thread-safe.
 */
final class RevertTransaction {
  private static final Logger LOG = LoggerFactory.getLogger(RevertTransaction.class);

  /** One group reads both states again, those of the other groups over the network. */
  private static final long MAX_COMPARED_BYTES = 32 << 20;

  private static final int MAX_BYTES = Limits.MAX_VALUE_BYTES;
  private static final int ATTEMPTS = 3;
  private static final int WAIT_MS = 3_000;
  private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  private final Group group;
  private final JobRecord job;
  private final CatalogView catalog;
  private final BooleanSupplier cancelled;
  private final List<Compare> unchanged = new ArrayList<>();
  private final List<TxnStep> writes = new ArrayList<>();

  RevertTransaction(Group group, JobRecord job, CatalogView catalog, BooleanSupplier cancelled) {
    this.group = group;
    this.job = job;
    this.catalog = catalog;
    this.cancelled = cancelled;
  }

  /**
   * Whether a planned revert is worth an attempt. After a handover, no group knows all changes
   * since the request.
   */
  static boolean suits(RevertWork.Builder work) {
    RevertCounts plan = work.getPlanned();
    long keys = plan.getRestored() + plan.getDeleted();
    return work.getScope().getMayBeAtomic()
        && !work.hasHandover()
        && plan.getLeastPauseMs() == 0
        && keys > 1
        && keys <= Limits.MAX_TXN_OPERATIONS
        && plan.getComparedBytes() <= MAX_COMPARED_BYTES;
  }

  void add(KeyDifference key) {
    if (key.effect() == RevertEffect.SKIP) {
      return;
    }
    unchanged.add(
        key.replaced() == null
            ? new Compare.OfNumber(
                key.key(), Compare.Field.UNTOUCHED_SINCE, Compare.Relation.EQUAL, key.since())
            : new Compare.OfNumber(
                key.key(),
                Compare.Field.MOD_REVISION,
                Compare.Relation.EQUAL,
                key.replaced().visibleRevision()));
    writes.add(
        key.wanted() == null
            ? new TxnStep.Delete(key.key())
            : new TxnStep.Put(
                key.key(),
                key.wanted().value(),
                new Lifetime(key.ttlMs(group.nowMs()), key.wanted().leaseId())));
  }

  /** Returns whether the writes are known to be applied. */
  boolean commit(TenantRoute tenant) {
    if (writes.isEmpty() || writes.size() > Limits.MAX_TXN_OPERATIONS) {
      return false;
    }
    Txn txn = new Txn(unchanged, writes, List.of());
    if (txn.bytes() > MAX_BYTES) {
      return false;
    }
    int tenantId = job.getRevert().getScope().getTenantId();
    Command.Data command =
        new Command.Data(
            Operation.OfTxn.of(tenantId, tenant.shards(), tenant.epoch(), txn, true),
            WriteBatch.contextsOf(job, catalog).apply(tenantId));
    boolean isLocal =
        txn.shards(tenant.shards()).stream()
            .allMatch(shard -> tenant.groupOf(shard).groupId().equals(group.groupId()));
    for (int attempt = 1; attempt <= ATTEMPTS; attempt++) {
      if (cancelled.getAsBoolean()) {
        throw new CancellationException();
      }
      try {
        Outcome outcome = isLocal ? propose(command) : coordinate(command, tenant);
        if (outcome instanceof Outcome.Committed committed) {
          return committed.succeeded();
        }
        LOG.info(
            "transaction of a revert rejected job={} attempt={} outcome={}",
            job.getJobId(),
            attempt,
            outcome);
      } catch (CompletionException e) {
        LOG.info(
            "transaction of a revert failed job={} attempt={} error={}",
            job.getJobId(),
            attempt,
            e.getMessage());
      }
      LockSupport.parkNanos(PAUSE_NANOS);
    }
    return false;
  }

  private Outcome propose(Command.Data command) {
    return ((CommandResult.Data) group.propose(command).toCompletableFuture().join()).outcome();
  }

  /** The coordinator takes only transactions of several shards, even if all keys share one. */
  private Outcome coordinate(Command.Data command, TenantRoute tenant) {
    Operation.OfTxn plain = (Operation.OfTxn) command.operation();
    Operation spread =
        new Operation.TransactShards(
            plain.tenantId(), plain.shard(), plain.epoch(), tenant.shards(), plain.txn());
    return group
        .coordinator()
        .run(new Command.Data(spread, command.context()), WAIT_MS)
        .toCompletableFuture()
        .join();
  }
}
