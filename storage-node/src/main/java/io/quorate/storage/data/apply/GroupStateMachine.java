package io.quorate.storage.data.apply;

import io.quorate.internal.v1.MoveCommand;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.op.Limits;
import io.quorate.proto.op.Operation;
import io.quorate.storage.data.apply.handover.MoveRun;
import io.quorate.storage.data.apply.saving.CheckpointWriter;
import io.quorate.storage.data.apply.saving.SnapshotFiles;
import io.quorate.storage.data.apply.saving.StateLoader;
import io.quorate.storage.data.apply.saving.StateSaver;
import io.quorate.storage.data.apply.saving.StoreDirectories;
import io.quorate.storage.data.apply.saving.StoreDisk;
import io.quorate.storage.data.apply.saving.StoreOpener;
import io.quorate.storage.data.apply.saving.StoreOwner;
import io.quorate.storage.data.apply.saving.StoreUpkeep;
import io.quorate.storage.data.apply.state.DeletedValues;
import io.quorate.storage.data.apply.state.DroppedParts;
import io.quorate.storage.data.apply.state.OpenTransactions;
import io.quorate.storage.data.apply.state.Ownership;
import io.quorate.storage.data.apply.state.RequestRow;
import io.quorate.storage.data.apply.state.StateView;
import io.quorate.storage.data.apply.state.StoreHandle;
import io.quorate.storage.data.apply.state.StoredHolds;
import io.quorate.storage.data.apply.state.TenantChanges;
import io.quorate.storage.data.apply.state.TenantRevision;
import io.quorate.storage.data.apply.state.TimeMark;
import io.quorate.storage.data.apply.state.Usage;
import io.quorate.storage.data.apply.state.UsageShare;
import io.quorate.storage.data.apply.state.UsageShares;
import io.quorate.storage.data.apply.write.DeduplicationTable;
import io.quorate.storage.data.command.Command;
import io.quorate.storage.data.command.CommandResult;
import io.quorate.storage.data.command.EntryCodec;
import io.quorate.storage.data.command.LogEntry;
import io.quorate.storage.data.mvcc.MvccStore;
import io.quorate.storage.data.mvcc.MvccStores;
import io.quorate.storage.data.mvcc.Position;
import io.quorate.storage.data.mvcc.RevisionException;
import io.quorate.storage.data.mvcc.StoreFailedException;
import io.quorate.storage.data.raft.RaftReplica.Proposal;
import io.quorate.storage.data.raft.StateMachine;
import io.quorate.storage.data.raft.StateMachine.EntryRun;
import io.quorate.storage.data.raft.StateMachine.SnapshotDone;
import io.quorate.storage.data.reads.DiskReads;
import io.quorate.storage.data.snapshot.SnapshotDamagedException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The Raft state machine of one replica: passes committed entries to an {@link Applier}, publishes
 * each batch atomically, and provides views to readers.
 *
 * <p>A replica whose state may not match the log must not serve requests. So the first throwable of
 * any kind is fatal: the store loses its checkpoint, no more entries are applied, and no more views
 * are opened. The Raft engine calls it on the apply thread; {@link #view}, {@link #position} and
 * {@link #failure} are for any thread.
 */
public final class GroupStateMachine implements StateMachine, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(GroupStateMachine.class);
  private static final long CLOSE_TIMEOUT_MS = 30_000;

  private final String groupId;
  private final StoreOpener opener;
  private final CheckpointWriter checkpoints;
  private final StateSaver saver;
  private final StateLoader loader;
  private final StoreUpkeep upkeep;
  private final DroppedParts droppedParts;
  private volatile StateListener listener = new StateListener() {};
  private volatile @Nullable Throwable failure;
  private volatile boolean closed;
  private volatile @Nullable Preloader preloader;
  private volatile StoreDisk disk = StoreDisk.UNLIMITED;

  // Guarded by leadershipLock, which is also held while notifying the listener.
  private @Nullable Leadership leadership;
  private final Object leadershipLock = new Object();

  // Used by the apply thread; other threads only create it, count leases and detect retries.
  private volatile Applier applier;
  private volatile PublishedState published;

  /** The commands and changed keys of the run that is being applied. For the apply thread. */
  private long operations;

  private record Leadership(long term, long stampMs) {}

  private GroupStateMachine(
      String groupId,
      StoreOpener opener,
      SnapshotFiles files,
      Executor background,
      StoreHandle handle) {
    this.groupId = groupId;
    this.opener = opener;
    StoreOwner owner = new Owner();
    this.checkpoints = new CheckpointWriter(groupId, owner, opener);
    this.saver = new StateSaver(groupId, owner, files, checkpoints, background);
    this.loader = new StateLoader(groupId, owner, opener, files, saver);
    this.upkeep = new StoreUpkeep(groupId, owner, checkpoints, background);
    this.droppedParts = new DroppedParts(groupId);
    this.applier = new Applier(handle, droppedParts, this::changed);
    this.published = PublishedState.of(handle, applier);
  }

  /**
   * Opens the store that the previous process left in the directory, or an empty one; blocks.
   *
   * @param directory holds this replica's stores
   * @param background writes snapshots and runs the stores' background work
   */
  public static GroupStateMachine open(
      String groupId, Path directory, MvccStores stores, SnapshotFiles files, Executor background) {
    StoreOpener opener = new StoreOpener(stores, new StoreDirectories(directory));
    StoreHandle handle = opener.open();
    try {
      return new GroupStateMachine(groupId, opener, files, background, handle);
    } catch (StoreFailedException e) {
      handle.store().distrust();
      opener.close(handle);
      throw e;
    }
  }

  public String groupId() {
    return groupId;
  }

  /** Sets the only listener; notifies it at once if the replica has already failed. */
  public void listen(StateListener newListener) {
    synchronized (leadershipLock) {
      listener = newListener;
      if (leadership != null) {
        newListener.leaderStarted(leadership.term(), leadership.stampMs());
      }
    }
    Throwable error = failure;
    if (error != null) {
      newListener.failed(error);
    }
  }

  /** Makes the keys of each entry be read from disk in parallel while the store is cold. */
  public void preloadOn(DiskReads disk) {
    preloader = new Preloader(this::view, disk);
  }

  /** Paces the application of entries and the loading of snapshots by a disk's free space. */
  public void watch(StoreDisk ofStore) {
    disk = ofStore;
    opener.watch(ofStore);
  }

  public StoreDisk disk() {
    return disk;
  }

  /** See {@link MvccStore#isCold}; for any thread. */
  public boolean isCold() {
    return published.handle().store().isCold();
  }

  /** Makes the store durable; for any thread. */
  public CheckpointWriter checkpoints() {
    return checkpoints;
  }

  /** Saves the state in increments; for any thread. */
  public StateSaver saver() {
    return saver;
  }

  /** Measures, checks and defragments the store; for any thread. */
  public StoreUpkeep upkeep() {
    return upkeep;
  }

  /** The last published position. */
  public Position position() {
    return published.position();
  }

  /** The group time of the next expiration; Long.MAX_VALUE when there is none. */
  public long nextExpiryMs() {
    return published.nextExpiryMs();
  }

  /** This replica's last checkpoint since it was opened; null when there was none. */
  public @Nullable Checkpoint lastCheckpoint() {
    return published.lastCheckpoint();
  }

  /** The last published time mark; null when the group has none. */
  public @Nullable TimeMark lastTimeMark() {
    return published.lastTimeMark();
  }

  /** Why the replica stopped serving; null while it serves. */
  public @Nullable Throwable failure() {
    return failure;
  }

  /** A tenant's storage usage in this group, as of the last applied entry. */
  public Usage usage(int tenantId) {
    return share(tenantId).usage();
  }

  /** As {@link #usage}, with the last handover that it includes. */
  public UsageShare share(int tenantId) {
    return published.share(tenantId);
  }

  /** The revision to which a tenant has last raised this replica since it was opened; 0 if none. */
  public long lastRaise() {
    return applier.lastRaise();
  }

  /** The last changes of tracked tenants that had too many keys to record, by tenant. */
  public Map<Integer, Long> largeLastChanges() {
    return applier.largeLastChanges();
  }

  /** A tenant's revision record in this group, as of the last applied entry. */
  public TenantRevision tenantRevision(int tenantId) {
    return applier.tenantRevision(tenantId);
  }

  /** The tenants' last changes, as of the last applied entry. */
  public TenantChanges tenantChanges() {
    return applier.tenantChanges();
  }

  /** The group's shards, as of the last applied entry. */
  public Ownership ownership() {
    return published.ownership();
  }

  /** The unfinished transactions over several groups, as of the last applied entry. */
  public OpenTransactions transactions() {
    return published.transactions();
  }

  public DroppedParts droppedParts() {
    return droppedParts;
  }

  public DeletedValues.Totals deletions() {
    return published.handle().deleted().totals();
  }

  public StoredHolds storedHolds() {
    return applier.storedHolds();
  }

  /** How many leases a tenant has in this group. */
  public int leases(int tenantId) {
    return applier.leases(tenantId);
  }

  /** The number of leases of all tenants. */
  public int leases() {
    return applier.leases();
  }

  /** Other threads may call only those of its methods that say so. */
  public DeduplicationTable requests() {
    return applier.requests();
  }

  public RecentFrames frames() {
    return applier.frames();
  }

  /** Whether the operation is a retry of an idempotent write in the published state. */
  public boolean hasApplied(Operation operation) {
    if (!(operation instanceof Operation.Idempotent write)) {
      return false;
    }
    for (MvccStore.KeyRange rows : requests().candidates(write.tenantId(), write.requestId())) {
      try (StateView view = view()) {
        if (RequestRow.find(write.requestId(), rows, (range, limit) -> scan(view, range, limit))
            != null) {
          return true;
        }
      } catch (RevisionException e) {
        // The caller then rejects the write, which says nothing about an earlier attempt.
        LOG.debug("a compaction overtook the search for a request id group={}", groupId, e);
      }
    }
    return false;
  }

  private static List<MvccStore.KeyVersion> scan(
      StateView view, MvccStore.KeyRange range, int limit) {
    MvccStore.ScanBudget budget = new MvccStore.ScanBudget(limit, Integer.MAX_VALUE, false, false);
    return view.scan(range.start(), range.end(), view.position().revision(), budget);
  }

  /** The {@link #usage} of every tenant that has keys in this group. */
  public SortedMap<Integer, Usage> usageByTenant() {
    return published.usageByTenant();
  }

  public UsageShares shares() {
    PublishedState now = published;
    return new UsageShares(now.usageByTenant(), now.ownership().handoverEpochs());
  }

  /**
   * A view of the published state.
   *
   * @throws QuorateException when the replica failed or is closed
   */
  public StateView view() {
    while (true) {
      if (failure != null) {
        throw ErrorCode.REPLICA_FAILED.error("this replica stopped serving");
      }
      PublishedState now = published;
      if (now.handle().acquire()) {
        return new StateView(
            now.handle(), now.position(), now.ownership(), now.transactions(), false);
      }
      if (closed) {
        throw ErrorCode.UNAVAILABLE.error("this replica is closed");
      }
      // Between the two reads a snapshot replaced the store.
      Thread.onSpinWait();
    }
  }

  @Override
  public long appliedIndex() {
    return published.position().appliedIndex();
  }

  @Override
  public void apply(EntryRun run) {
    requireServing();
    List<Answer> answers = new ArrayList<>();
    long entryBytes = 0;
    operations = 0;
    checkpoints.beginRun();
    try {
      while (run.next()) {
        long discards = deletions().discards();
        applyEntry(run, answers);
        if (deletions().discards() > discards) {
          dropHistory();
        } else if (disk.isInReserve()
            && checkpoints.backlog().mayHaveGarbage()
            && checkpoints.failure().isEmpty()) {
          publish();
          reclaimSpace();
        }
        entryBytes += run.entry().length;
      }
      publish();
    } catch (Throwable e) {
      fail(e);
      answers.forEach(answer -> answer.proposal().lost("the replica failed while applying"));
      throw e;
    } finally {
      checkpoints.endRun(entryBytes, operations);
    }
    answers.forEach(this::deliver);
  }

  /** Frees the space of a discarded history before the run's next entry needs it. */
  private void dropHistory() {
    if (published.handle().deleted().affects(position().revision())) {
      // No increment can be made of placeholders.
      saver.stopKeepingChanges();
    }
    publish();
    if (checkpoints.backlog().freedBytes() > 0) {
      reclaimSpace();
    }
  }

  private void reclaimSpace() {
    checkpoints.betweenEntries(upkeep::collectGarbage);
    if (failure != null) {
      throw new IllegalStateException("the store failed while it reclaimed space", failure);
    }
  }

  private record Answer(AppliedProposal proposal, List<CommandResult> results) {}

  private void applyEntry(EntryRun run, List<Answer> answers) {
    Proposal proposal = run.proposal();
    if (run.index() <= applier.appliedIndex()) {
      // The checkpoint from which the store was opened has it; this process did not propose it.
      if (proposal != null) {
        proposal.lost("the entry was applied before");
      }
      return;
    }
    if (proposal == null) {
      LogEntry entry = EntryCodec.read(run.entry());
      announce(entry);
      applier.apply(entry, run.index(), run.term());
    } else if (proposal instanceof AppliedProposal own) {
      // Registered before it is applied, so that a failure while applying reaches it.
      List<CommandResult> results = new ArrayList<>(own.entry().commands().size());
      answers.add(new Answer(own, results));
      announce(own.entry());
      results.addAll(applier.apply(own.entry(), run.index(), run.term(), own::worked));
    } else {
      throw new IllegalStateException("a proposal of " + proposal.getClass());
    }
  }

  private void announce(LogEntry entry) {
    Preloader ahead = preloader;
    if (ahead != null && isCold()) {
      ahead.preload(entry);
    }
    operations += entry.commands().size();
    for (Command command : entry.commands()) {
      if (command instanceof Command.Move move) {
        MoveCommand step = move.step();
        operations += step.hasClean() ? Limits.MAX_DELETE_STEP : step.getStage().getKeysCount();
        if (MoveRun.pauses(step) || step.hasResolveSource() || step.hasResolveTarget()) {
          listener.rerouted(step.getMove().getTenantId());
        }
      } else if (command instanceof Command.Pause pause) {
        listener.rerouted(pause.tenantId());
      }
    }
  }

  private void deliver(Answer answer) {
    try {
      answer.proposal().applied(answer.results());
    } catch (RuntimeException e) {
      // The state is correct; a caller that waits for this result times out.
      LOG.error("group {}: a response was not delivered", groupId, e);
    }
  }

  private void changed(byte[] storeKey) {
    operations++;
    listener.changed(storeKey);
  }

  private void publish() {
    StoreHandle handle = published.handle();
    handle.store().publish(applier.position());
    published = PublishedState.of(handle, applier);
    listener.published(published.position());
  }

  @Override
  public void recover(LogEntries log) {
    checkpoints.follow(log);
    loader.recover(log);
  }

  @Override
  public void saveSnapshot(Path directory, SnapshotDone done) {
    try {
      requireServing();
      saver.saveSnapshot(directory, done);
    } catch (Throwable e) {
      fail(e);
      done.failed(e);
      throw e;
    }
  }

  @Override
  public boolean loadSnapshot(Path directory) {
    requireServing();
    try {
      loader.load(directory, applier.appliedIndex());
      return true;
    } catch (SnapshotDamagedException e) {
      LOG.error("group {}: the snapshot in {} is damaged", groupId, directory, e);
      fail(e);
      return false;
    } catch (Throwable e) {
      fail(e);
      throw e;
    }
  }

  @Override
  public boolean canStartFrom(Path directory) {
    return loader.canStartFrom(directory, appliedIndex());
  }

  @Override
  public boolean verifySnapshot(Path directory) {
    return loader.verify(directory);
  }

  private final class Owner implements StoreOwner {
    @Override
    public StoreHandle handle() {
      return published.handle();
    }

    @Override
    public void replaceBy(StoreHandle loaded) {
      StoreHandle old = published.handle();
      applier.requests().close();
      applier = new Applier(loaded, droppedParts, GroupStateMachine.this::changed);
      published = PublishedState.of(loaded, applier);
      old.retire(() -> opener.discard(old));
      listener.published(published.position());
    }

    @Override
    public void fail(Throwable error) {
      GroupStateMachine.this.fail(error);
    }

    @Override
    public boolean hasFailed() {
      return failure != null;
    }

    @Override
    public boolean isClosed() {
      return closed;
    }
  }

  @Override
  public void leaderStarted(long term) {
    // The state does not depend on leadership, but the leader's clock starts at the state's time.
    synchronized (leadershipLock) {
      long stampMs = published.position().stampMs();
      leadership = new Leadership(term, stampMs);
      listener.leaderStarted(term, stampMs);
    }
  }

  @Override
  public void leaderStopped() {
    // The Raft replica reports in-flight proposals as lost.
    synchronized (leadershipLock) {
      leadership = null;
      listener.leaderStopped();
    }
  }

  @Override
  public void deposed() {
    listener.deposed();
    leaderStopped();
  }

  @Override
  public void failed(Throwable error) {
    fail(error);
  }

  /** Stops this replica permanently. Idempotent, for any thread: the first error is kept. */
  public void fail(Throwable error) {
    synchronized (this) {
      if (failure != null) {
        return;
      }
      failure = error;
    }
    published.handle().store().distrust();
    Throwable reason = error.getCause() == null ? error : error.getCause();
    LOG.error(
        "group {}: this replica stops serving: {}",
        groupId,
        Objects.requireNonNullElse(reason.getMessage(), reason.toString()),
        error);
    listener.failed(error);
  }

  private void requireServing() {
    Throwable error = failure;
    if (error != null || closed) {
      throw new IllegalStateException("group " + groupId + " stopped serving", error);
    }
  }

  /**
   * Closes the store with a last checkpoint, or deletes it if it has failed. Call it after closing
   * the Raft replica. Waits for readers.
   */
  @Override
  public void close() {
    if (closed) {
      return;
    }
    closed = true;
    saver.close(failure instanceof DivergenceException);
    applier.requests().close();
    StoreHandle handle = published.handle();
    handle.retire(() -> end(handle));
    try {
      if (!handle.awaitUnused(CLOSE_TIMEOUT_MS)) {
        LOG.warn("group {}: readers keep the store open", groupId);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void end(StoreHandle handle) {
    try {
      if (failure == null) {
        checkpoints.beforeClose(handle);
      }
    } finally {
      if (failure == null || failure instanceof DivergenceException) {
        opener.close(handle);
      } else {
        // Without its checkpoint the store is useless, and a rebuild may need its space.
        opener.discard(handle);
      }
    }
  }
}
