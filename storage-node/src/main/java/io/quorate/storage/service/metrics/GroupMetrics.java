package io.quorate.storage.service.metrics;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.quorate.storage.data.group.Group;
import io.quorate.storage.data.group.TxnResultCounts;
import io.quorate.storage.data.mvcc.Position;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.ToDoubleFunction;

/**
 * Meters of one group's replica. All are read on scrape, so they cost nothing on the hot path.
 * Tenant names are never used as labels.
 */
public final class GroupMetrics implements AutoCloseable {
  private final MeterRegistry registry;
  private final Group group;
  private final List<Meter> meters = new ArrayList<>();

  public GroupMetrics(MeterRegistry registry, Group group) {
    this.registry = registry;
    this.group = group;
    gauge(
        "quorate_group_is_leader", "1 where this node leads", g -> g.replica().isLeader() ? 1 : 0);
    gauge(
        "quorate_group_has_leader",
        "1 where a leader is known and was heard from lately",
        g -> g.replica().leaderId() == null ? 0 : 1);
    counter(
        "quorate_group_follower_stalls",
        "Times that this leader restarted the replication to a follower that made no progress",
        g -> g.replica().followerStalls());
    counter(
        "quorate_group_applied_index", "Last log index applied", g -> position(g).appliedIndex());
    counter(
        "quorate_group_revision",
        "Writes applied to the group. A transaction or a sorted block counts as one",
        g -> position(g).revision());
    gauge("quorate_group_keys", "Present keys", g -> position(g).keys());
    gauge(
        "quorate_group_size_bytes",
        "Bytes of keys and history, without garbage",
        g -> g.machine().upkeep().sizeBytes());
    gauge(
        "quorate_group_unsaved_bytes",
        "Bytes of applied log entries that are in no checkpoint yet. Large values count at about a sixteenth of their size",
        g -> g.machine().checkpoints().unsavedLogBytes());
    gauge(
        "quorate_group_checkpoint_failing",
        "1 while the replica's checkpoints fail, else 0",
        g -> g.machine().checkpoints().failure().isPresent() ? 1 : 0);
    gauge(
        "quorate_group_history_hold_seconds",
        "Age of the oldest hold that a job or the archive has on the history. The limit is a day",
        g -> g.historyHolds().oldestMs() / 1e3);
    counter(
        "quorate_group_history_holds_broken",
        "Holds on the history that were broken because of their age or a nearly full disk",
        g -> g.historyHolds().breaks());
    counter(
        "quorate_group_history_discards",
        "Times that the history was discarded, because a replica's disk had no space for deleted values",
        g -> g.machine().deletions().discards());
    gauge(
        "quorate_group_queued_operations",
        "Requests that wait for a log entry",
        Group::queuedOperations);
    addTransactions();
    addDeduplication();
  }

  private void addDeduplication() {
    gauge(
        "quorate_group_request_ids",
        "Request ids that are kept, so that retries are not applied again",
        g -> g.machine().requests().count());
    gauge(
        "quorate_group_request_index_bytes",
        "Memory of the index of request ids, outside the heap",
        g -> g.machine().requests().indexBytes());
    gauge(
        "quorate_group_response_retention_seconds",
        "Lowest age at which a large response was recently dropped; 600 if none was",
        g -> g.machine().requests().responseRetentionMs(g.nowMs()) / 1e3);
    counter(
        "quorate_group_request_id_rejections",
        "Writes that were rejected because the memory for request ids, or their tenant's share of it, was used up",
        g -> g.requestIds().rejections());
  }

  private void addTransactions() {
    counter(
        "quorate_group_txn_dropped_parts",
        "Parts of committed transactions that this replica could not apply",
        g -> g.machine().droppedParts().count());
    gauge(
        "quorate_group_txn_intents",
        "Prepared parts of transactions over several groups, which lock their keys",
        g -> g.machine().transactions().lockingIntents().count());
    gauge(
        "quorate_group_txn_commit_records",
        "Committed transactions over several groups that not all groups have applied yet",
        g -> size(g.machine().transactions().records()));
    gauge(
        "quorate_group_txn_oldest_intent_seconds",
        "How long the oldest intent has locked its keys; 0 without intents",
        g -> g.machine().transactions().oldestIntentMs(g.nowMs()) / 1e3);
    gauge(
        "quorate_group_txn_lock_waits",
        "Requests that wait for transactions over several groups",
        g -> g.locks().waiting());
    counter(
        "quorate_group_txn_parallel_commits",
        "Attempts that this replica has committed in two rounds of replication instead of three",
        g -> g.txnResults().parallelCommits());
    counter(
        "quorate_group_txn_recovered_aborts",
        "Parallel commits that an earlier leader left unfinished, and that this replica has aborted",
        g -> g.txnResults().recoveredAborts());
    counter(
        "quorate_group_txn_recovered_commits",
        "Parallel commits that an earlier leader left unfinished, and that this replica has committed",
        g -> g.txnResults().recoveredCommits());
    for (TxnResultCounts.Result result : TxnResultCounts.Result.values()) {
      meters.add(
          FunctionCounter.builder(
                  "quorate_group_txn_attempts", group, g -> g.txnResults().of(result))
              .description(
                  "Attempts at transactions over several groups that this replica has coordinated")
              .tag("group", group.groupId())
              .tag("result", result.name().toLowerCase(Locale.ROOT))
              .register(registry));
    }
  }

  private static int size(Map<Integer, ? extends List<?>> byTenant) {
    return byTenant.values().stream().mapToInt(List::size).sum();
  }

  private static Position position(Group group) {
    return group.machine().position();
  }

  private void gauge(String name, String what, ToDoubleFunction<Group> value) {
    meters.add(
        Gauge.builder(name, group, value)
            .description(what)
            .tag("group", group.groupId())
            .register(registry));
  }

  private void counter(String name, String what, ToDoubleFunction<Group> value) {
    meters.add(
        FunctionCounter.builder(name, group, value)
            .description(what)
            .tag("group", group.groupId())
            .register(registry));
  }

  @Override
  public void close() {
    meters.forEach(registry::remove);
  }
}
