package io.quorate.system.fault.planted.agent;

import java.util.List;
import java.util.Locale;

/**
 * The bugs and faults that the agent can plant into a server. A bug is a mistake that an engineer
 * could make. A fault is harmless to a correct server, but exposes a bug.
 */
public enum Plant {
  /** Linearizable reads without a round that confirms the leadership. */
  STALE_READ(
      Server.NODE,
      new Graft("data.raft.jraft.JRaftReplica", "readIndex", 1, ReadBugs.StaleRead.class)),
  /** The state is published after the answers, by the next run of entries. */
  LATE_PUBLISH(
      Server.NODE,
      new Graft("data.apply.GroupStateMachine", "publish", 0, ReadBugs.LatePublish.class)),
  /** An entry counts as committed when the first replica has it. */
  QUORUM_OF_ONE(
      Server.NODE,
      new Graft("com.alipay.sofa.jraft.entity.Ballot", "isGranted", 0, LogBugs.QuorumOfOne.class)),
  /** The write-ahead log is written and not synced. */
  FSYNC_SKIPPED(
      Server.NODE,
      new Graft("data.raft.log.WriteAheadLog", "force", 0, LogBugs.FsyncSkipped.class)),
  /** The leader copies each operation once more than it needs to. */
  EXTRA_COPY(
      Server.NODE, new Graft("data.group.PendingWrite", "addTo", 1, LogBugs.ExtraCopy.class)),
  /** Term and vote are kept in memory only. */
  VOTE_NOT_SAVED(
      Server.NODE, new Graft("data.raft.log.GroupLog", "save", 1, LogBugs.VoteNotSaved.class)),
  /** Every condition of a write holds. */
  CONDITION_IGNORED(
      Server.NODE,
      new Graft("io.quorate.proto.op.Condition", "holds", 2, ApplyBugs.ConditionIgnored.class)),
  /** Whoever asks owns the shard, whatever table it was routed by. */
  EPOCH_IGNORED(
      Server.NODE,
      new Graft("data.apply.state.Ownership", "owns", 3, ApplyBugs.EpochIgnored.class)),
  /** A deletion is acknowledged and the key stays. */
  LOST_DELETE(
      Server.NODE,
      new Graft("data.apply.write.KeyWriter", "delete", 3, ApplyBugs.LostDelete.class)),
  /** The last operation of an entry with several is acknowledged and not done. */
  DROPPED_TAIL(
      Server.NODE,
      new Graft("data.apply.Applier", "apply", 4, ApplyBugs.TailOfEntry.class),
      new Graft("data.apply.Applier", "apply", 1, "Command", ApplyBugs.TailCommand.class),
      new Graft("data.mvcc.mapdb.MapDbStore", "put", 3, ApplyBugs.TailPut.class)),
  /** A transaction that changes several keys leaves the last one as it was. */
  TORN_TRANSACTION(
      Server.NODE,
      new Graft("data.apply.txn.TxnOverlay", "write", 1, ApplyBugs.TornTransaction.class)),
  /** What was answered under a request id is done again when it comes again. */
  FORGOTTEN_REQUEST(
      Server.NODE,
      new Graft(
          "data.apply.write.DeduplicationTable", "find", 2, ApplyBugs.ForgottenRequest.class)),
  /** A replica stamps its state with its own clock instead of the log's. */
  LOCAL_CLOCK(Server.NODE, new Graft("data.apply.Applier", "apply", 4, ApplyBugs.LocalClock.class)),
  /** Each third row is missing in a snapshot. */
  SNAPSHOT_DROPS_ROWS(
      Server.NODE, new Graft("data.snapshot.SnapshotWriter", "add", 2, StoreBugs.DroppedRow.class)),
  /** The rows of a snapshot are loaded without adding them up. */
  SNAPSHOT_NOT_VERIFIED(
      Server.NODE,
      new Graft("data.apply.saving.VerifyingRows", "hasNext", 0, StoreBugs.Unverified.class)),
  /** A loaded snapshot's revision is counted on from too low. */
  REVISION_NOT_RESTORED(
      Server.NODE,
      new Graft("data.mvcc.mapdb.MapDbStores", "load", 3, StoreBugs.RevisionNotRestored.class)),
  /** The records of a tree are used whatever their checksum. */
  CHECKSUM_IGNORED(
      Server.NODE,
      new Graft("data.mvcc.mapdb.CheckedStore", "check", 3, StoreBugs.ChecksumIgnored.class)),
  /** A long poll at a leader misses the first revision of the batch that wakes it. */
  SKIPPED_REVISION(
      Server.NODE,
      new Graft("data.watch.Watches$LongPoll", "wake", 1, WatchBugs.SkippedRevision.class)),
  /** A watch from a compacted revision gets the remaining changes instead of an error. */
  COMPACTION_HIDDEN(
      Server.NODE,
      new Graft("data.watch.ChangePages", "read", 5, WatchBugs.CompactionHidden.class)),
  /** Expired keys are gone for readers, but watchers are not notified. */
  END_NOT_TOLD(
      Server.NODE,
      new Graft("io.quorate.proto.op.ChangeFilter", "wants", 1, ExpiryBugs.EndNotTold.class)),
  /** A new leader takes the group's time from a clock that is ahead. */
  CLOCK_AHEAD(
      Server.NODE, new Graft("data.group.GroupClock", "started", 2, ExpiryBugs.ClockAhead.class)),
  /** A revocation is acknowledged, and one of the lease's keys stays. */
  KEY_LEFT_BEHIND(
      Server.NODE,
      new Graft("data.apply.write.LeaseTable", "apply", 3, ExpiryBugs.Revoking.class),
      new Graft("data.apply.write.KeyWriter", "delete", 3, ExpiryBugs.KeyLeftBehind.class)),
  /** A keep-alive is acknowledged, and the lease has no more time than before. */
  KEEP_ALIVE_IGNORED(
      Server.NODE,
      new Graft("data.apply.write.LeaseTable", "begin", 3, ExpiryBugs.KeepAliveIgnored.class)),
  /** A node takes any directory for the backup store, and nobody looks for a backup's parts. */
  BACKUP_UNCHECKED(
      Server.NODE,
      new Graft("background.backup.store.StoreMarker", "require", 1, RecoveryBugs.Unchecked.class),
      new Graft(
          "background.backup.create.BackupCompletion",
          "requireFound",
          4,
          RecoveryBugs.Unchecked.class),
      new Graft(
          "background.backup.store.BackupDirectory",
          "signers",
          2,
          RecoveryBugs.MissingPartSigned.class)),
  /** All copies of a group have the same history id, so only revisions identify a state. */
  HISTORIES_CONFUSED(
      Server.NODE,
      new Graft("data.apply.state.TimeMark", "historyId", 0, RecoveryBugs.OneHistoryId.class)),
  /** After a loss of history, revisions continue from the last known one. */
  REVISIONS_REUSED(
      Server.NODE,
      new Graft("cluster.catalog.CounterFloors", "revision", 2, RecoveryBugs.NoFloor.class)),
  /** The last state whose time is known is taken for the state at the requested time. */
  TIME_ASSUMED(
      Server.NODE,
      new Graft("background.backup.replay.ArchivedCuts", "add", 4, RecoveryBugs.TimeAssumed.class)),
  /** One group contributes a revision of an earlier moment to each cut. */
  CUT_UNCONFIRMED(
      Server.NODE,
      new Graft("background.cut.CutParticipant", "confirmGroup", 3, RecoveryBugs.OwnMoment.class)),
  /** A purge leaves the tenant's grants, and the issuer's next change binds them by name. */
  STALE_GRANT_BOUND(
      Server.NODE,
      new Graft("control.admin.access.IssuerGrants", "deleteAll", 2, AccessBugs.GrantsKept.class),
      new Graft(
          "control.admin.access.IssuerGrants", "changed", 3, AccessBugs.GrantsBoundAgain.class)),
  /** Applying a definition enables the disabled users that it lists. */
  APPLY_ENABLES(
      Server.NODE,
      new Graft(
          "control.admin.TenantReconciliation", "putUser", 2, AccessBugs.ListedUsersEnabled.class)),
  /** A cluster restore to a time has the users, keys and grants of the backup. */
  CATALOG_NOT_REPLAYED(
      Server.NODE,
      new Graft(
          "background.backup.replay.ArchivedCatalog",
          "records",
          0,
          AccessBugs.BackupsCatalog.class)),

  /** A watcher that falls behind goes on after what it could not take. */
  LOST_PAGE(Server.GATEWAY, new Graft("watch.WatchPage", "before", 0, WatchBugs.LostPage.class)),
  /** A write whose outcome is unknown is sent again. */
  BLIND_REPEAT(
      Server.GATEWAY,
      new Graft("batch.WriteBatches", "repeatable", 1, "Operation", GatewayBugs.BlindRepeat.class)),
  /** A write whose outcome is unknown is reported as not applied. */
  UNKNOWN_AS_REFUSED(
      Server.GATEWAY,
      new Graft("batch.PendingOperation", "fail", 2, GatewayBugs.UnknownAsRefused.class)),
  /** The results of a frame go to each other's operations. */
  SWAPPED_RESULTS(
      Server.GATEWAY,
      new Graft("batch.GroupBatcher", "succeeded", 2, GatewayBugs.SwappedResults.class)),
  /** Any replica is asked, as if the caller had said that stale is good enough. */
  FOLLOWER_READ(
      Server.GATEWAY, new Graft("batch.Dispatcher", "get", 7, GatewayBugs.FollowerRead.class)),
  /** Each page of a scan is read at the revision of its own time. */
  PAGE_UNPINNED(
      Server.GATEWAY,
      new Graft("io.quorate.model.scan.GroupCursor", "pin", 1, GatewayBugs.PageUnpinned.class)),
  /** An e-mail address matches a grant although the provider has not verified it. */
  UNVERIFIED_EMAIL(
      Server.GATEWAY, new Graft("issuer.Claims$Found", "counts", 0, AccessBugs.AnyAddress.class)),

  /** Fault: some applied entries are reported as lost, as when a leader steps down. */
  LOST_ANSWER(
      Server.NODE, new Graft("data.group.EntryInFlight", "applied", 1, Faults.LostAnswer.class)),
  /**
   * Fault: nothing comes in from peers, no stream takes anything out, and the timer that would
   * notice is late.
   */
  CUT_OFF(
      Server.NODE,
      new Graft("data.raft.transport.ServerStream", "receive", 1, Faults.CutOff.class),
      new Graft("data.raft.transport.ClientStream", "receive", 1, Faults.CutOff.class),
      new Graft("platform.stream.FrameWriter", "offer", 1, Faults.CutOffSender.class),
      new Graft("platform.stream.FrameWriter", "offerUrgent", 1, Faults.CutOffSender.class),
      new Graft(
          "com.alipay.sofa.jraft.core.NodeImpl", "handleStepDownTimeout", 0, Faults.CutOff.class)),
  /** Fault: the gateway's routing table is an old one, in which shards live elsewhere. */
  OLD_ROUTE(
      Server.GATEWAY,
      new Graft("io.quorate.model.routing.TenantRoute", "groupOf", 1, Faults.OldRoute.class)),

  /** Fault: reverts and restores stop between deciding on a batch of writes and sending it. */
  STALLED_BATCH(
      Server.NODE,
      new Graft("background.backup.rows.WriteBatch", "send", 0, Faults.StalledBatch.class),
      new Graft("control.job.revert.RevertTransaction", "commit", 1, Faults.StalledBatch.class)),
  /** Fault: each sync of the write-ahead log takes half a second longer. */
  SLOW_SYNC(
      Server.NODE, new Graft("data.raft.log.WriteAheadLog", "force", 0, Faults.SlowSync.class)),
  /** Always there: what was not synced is known, for a power loss. Changes nothing else. */
  POWER(Server.NODE, new Graft("data.raft.log.WalFile", "open", 1, Faults.Power.class)),
  /** Always there: replicas compare their states every half second, not every half minute. */
  OFTEN_COMPARED(
      Server.NODE,
      new Graft("data.group.Housekeeping$Settings", "intervalMs", 0, Faults.Soon.class),
      new Graft("data.group.Housekeeping$Settings", "checkpointEveryMs", 0, Faults.Soon.class));

  /** Into which kind of server. */
  public enum Server {
    NODE("io.quorate.storage."),
    GATEWAY("io.quorate.gateway.");

    private final String packages;

    Server(String packages) {
      this.packages = packages;
    }
  }

  /**
   * One method that is changed.
   *
   * @param type full, or without the server's own first packages
   * @param firstParameter ends the name of the first parameter's type; empty for any
   */
  record Graft(String type, String method, int parameters, String firstParameter, Class<?> advice) {
    Graft(String type, String method, int parameters, Class<?> advice) {
      this(type, method, parameters, "", advice);
    }

    String typeIn(Server server) {
      return type.matches("(io|com|org)[.].*") ? type : server.packages + type;
    }
  }

  private final Server server;

  @SuppressWarnings("ImmutableEnumChecker") // by List.of
  private final List<Graft> grafts;

  Plant(Server server, Graft... grafts) {
    this.server = server;
    this.grafts = List.of(grafts);
  }

  public Server server() {
    return server;
  }

  List<Graft> grafts() {
    return grafts;
  }

  /** As it is written in the files between test and server. */
  public String id() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  public static Plant of(String id) {
    return valueOf(id.toUpperCase(Locale.ROOT).replace('-', '_'));
  }
}
