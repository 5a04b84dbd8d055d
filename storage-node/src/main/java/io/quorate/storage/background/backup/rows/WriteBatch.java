package io.quorate.storage.background.backup.rows;

import io.quorate.internal.v1.Actor;
import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.JobRecord;
import io.quorate.model.catalog.TenantDirectory;
import io.quorate.model.kv.RevertEffect;
import io.quorate.model.routing.RoutingTable;
import io.quorate.proto.op.Author;
import io.quorate.proto.op.Condition;
import io.quorate.proto.op.Keys;
import io.quorate.proto.op.Lifetime;
import io.quorate.proto.op.Limits;
import io.quorate.proto.op.Operation;
import io.quorate.proto.op.Operation.Ingest.Mode;
import io.quorate.proto.op.SortedBlock;
import io.quorate.proto.op.VersionRules;
import io.quorate.proto.op.WriteContext;
import io.quorate.storage.background.backup.store.BackupStore;
import io.quorate.storage.data.apply.state.StoreKeys;
import io.quorate.storage.data.apply.state.TenantPause;
import io.quorate.storage.data.command.Command;
import io.quorate.storage.data.group.Group;
import io.quorate.storage.data.mvcc.Version;
import io.quorate.storage.platform.throttle.BackgroundThrottle;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CancellationException;
import java.util.function.BooleanSupplier;
import java.util.function.IntFunction;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Batches the writes of a restore into a group's log, and throttles them. Puts travel as sorted
 * blocks, one for each shard and condition, once {@link #useBlocks} was called. They may be added
 * in any order, but only ascending keys make large blocks.
 *
 * <p>Several batches are in flight, and a retry may reorder them. So a key may be written only once
 * between two calls of {@link #flush}. Blocks; for one thread.
 */
public final class WriteBatch {
  /** Client writes wait while the replicas apply a batch, so that must take only milliseconds. */
  private static final int MAX_BYTES = 256 << 10;

  /** The cost of a single operation, as a multiple of the cost of a row in a block. */
  private static final int OPERATION_ROWS = 5;

  private static final int MAX_ROWS = Limits.MAX_BLOCK_KEYS;
  private static final int MAX_ROWS_GIVING_WAY = 200;
  private static final int FIRST_ROWS = 50;

  /** Keys read (to be compared or skipped) between two throttle pauses. */
  private static final int READ_KEYS = 1_000;

  private static final int KEYS_BETWEEN_CANCEL_CHECKS = 20;

  /** The heap for the batches that wait for a pause. Any further keys are compared during it. */
  private static final int MAX_WAITING_BYTES = 16 << 20;

  private static final int WAITING_ROW_BYTES = 64;

  /** The name of a user of another tenant, so that no user of the tenant can have it. */
  private static final String ROLLBACK_AUTHOR = "system/rollback";

  /** A shard of the store that keys are restored to, with the routing epoch. */
  public record Destination(int tenantId, int shard, long epoch) {}

  private record BlockId(Destination destination, Mode mode) {}

  private record Batch(List<Command.Data> writes, int bytes) {}

  /** A block that still takes rows. */
  private static final class OpenBlock {
    final BlockId id;
    final SortedBlock.Builder rows;
    long unchangedSince;
    private @Nullable Author lastAuthor;

    OpenBlock(BlockId id, SortedBlock.Builder rows) {
      this.id = id;
      this.rows = rows;
    }

    /** The bytes that the next row of a copy needs for its author. A repeated one needs none. */
    int addAuthor(@Nullable Author author) {
      if (author == null || author.equals(lastAuthor)) {
        return 0;
      }
      lastAuthor = author;
      return author.bytes();
    }

    Operation build() {
      Destination to = id.destination();
      return new Operation.Ingest(
          to.tenantId(),
          StoreKeys.routedShard(to.shard()),
          to.epoch(),
          id.mode(),
          unchangedSince,
          rows.build());
    }
  }

  private final InFlightBatches window;
  private final BackgroundThrottle throttle;
  private final BooleanSupplier cancelled;

  private final List<Command.Data> singles = new ArrayList<>();
  private final Map<BlockId, OpenBlock> blocks = new LinkedHashMap<>();
  private @Nullable OpenBlock lastBlock;

  /** The buffer of each batch's first block, which is usually its only one. */
  private SortedBlock.Builder firstRows = new SortedBlock.Builder(0);

  private IntFunction<WriteContext> contexts = tenantId -> WriteContext.NONE;
  private final Deque<Batch> waiting = new ArrayDeque<>();
  private int waitingBytes;

  /** Begins the pauses that the writes wait for; null if they need not wait. */
  private @Nullable Runnable beginPause;

  /** By tenant, the tokens of the pauses within which the keys are written. */
  private final Map<Integer, Long> tokens = new HashMap<>();

  private boolean isCopy;

  private boolean usesBlocks;
  private boolean isOrdered;
  private int rows;
  private int bytes;
  private int readKeys;

  /** The first batches are small, until the replicas' JIT has compiled the apply path. */
  private int fullRows = FIRST_ROWS;

  /**
   * @param cancelled checked before each batch; true makes it throw {@link CancellationException}
   */
  public WriteBatch(
      Group group, BackgroundThrottle throttle, BooleanSupplier cancelled, LongSupplier nanoTime) {
    this.window = new InFlightBatches(group, cancelled, nanoTime);
    this.throttle = throttle;
    this.cancelled = cancelled;
  }

  /** Sends further puts as blocks. All replicas must have the format level for that. */
  public void useBlocks() {
    usesBlocks = true;
  }

  /**
   * Makes the writes changes by a job, which keep versions by the tenants' rules. To be called
   * before the first write.
   */
  public void recordAs(JobRecord job, CatalogView catalog) {
    contexts = contextsOf(job, catalog);
  }

  /**
   * Makes the writes those of pauses, which begin as late as memory allows, and at the first {@link
   * #flush} at the latest. To be called before the first write.
   */
  public void writeWithin(List<JobPause> pauses, CatalogView catalog) {
    beginPause =
        () -> {
          // No tenant may stay paused while the job waits for another one.
          pauses.forEach(JobPause::requireFree);
          pauses.forEach(
              pause -> tokens.put(pause.tenantId(), pause.begin(catalog.getRevision(), cancelled)));
        };
  }

  /** Makes the writes those of a pause's rollback. To be called before the first write. */
  void rollBack(TenantPause pause) {
    WriteContext context =
        WriteContext.change(new Author(ROLLBACK_AUTHOR, "", pause.jobId()), VersionRules.NONE);
    contexts = tenantId -> context;
    tokens.put(pause.tenantId(), pause.token());
  }

  /** The context of a job's changes, by tenant. */
  public static IntFunction<WriteContext> contextsOf(JobRecord job, CatalogView catalog) {
    TenantDirectory tenants = TenantDirectory.of(catalog);
    RoutingTable routing = RoutingTable.of(tenants);
    Actor actor = job.getActor();
    return tenantId -> {
      boolean isOwnUser =
          tenants
              .find(tenantId)
              .filter(tenant -> tenant.getName().equals(actor.getTenant()))
              .isPresent();
      String user = isOwnUser ? actor.getSubject() : actor.getTenant() + "/" + actor.getSubject();
      return routing.change(tenantId, new Author(user, "", job.getJobId()));
    };
  }

  /**
   * Makes the rows keep their own times and authors. To be called before the first write; it needs
   * the format level {@code AUTHORS}.
   */
  public void copy() {
    isCopy = true;
    contexts = tenantId -> WriteContext.COPY;
    firstRows = new SortedBlock.Builder(0, true);
  }

  private Command.Data write(Destination to, Operation operation) {
    return new Command.Data(
        operation,
        StoreKeys.isKept(to.shard())
            ? WriteContext.KEPT
            : contexts.apply(to.tenantId()).narrowedTo(operation));
  }

  /**
   * Adds a put, and sends the batch when it is full.
   *
   * @param condition always, absent, or the key's mod revision. All such revisions must come from
   *     one state of the group: a block checks only that a key is no newer than the highest of
   *     them.
   */
  public void put(Destination to, byte[] key, Version version, long ttlMs, Condition condition) {
    byte[] value = version.value();
    if (!usesBlocks || version.leaseId() != 0) {
      Lifetime lifetime = new Lifetime(ttlMs, version.leaseId());
      singles.add(
          write(
              to,
              new Operation.Put(
                  to.tenantId(), to.shard(), to.epoch(), condition, key, value, lifetime)));
      added(OPERATION_ROWS, key.length + value.length);
      return;
    }
    long since = condition instanceof Condition.Revisions unchanged ? unchanged.revisions()[0] : 0;
    addRow(to, key, version, ttlMs, modeOf(condition), since);
  }

  /**
   * Adds the write of a difference, which is skipped if the key has changed since. All replicas
   * must have the format level {@code UNDO}.
   *
   * @param ttlMs of the wanted version
   */
  public void writeUntouched(KeyDifference key, long ttlMs) {
    Version wanted = key.wanted();
    Version replaced = key.replaced();
    Condition unchanged =
        replaced == null
            ? Condition.ABSENT
            : new Condition.Revisions(new long[] {replaced.visibleRevision()});
    if (wanted == null) {
      delete(key.shard(), key.key(), unchanged);
    } else if (wanted.leaseId() != 0) {
      put(key.shard(), key.key(), wanted, ttlMs, unchanged);
    } else {
      addRow(key.shard(), key.key(), wanted, ttlMs, Mode.IF_UNTOUCHED, key.since());
    }
  }

  private void addRow(
      Destination to, byte[] key, Version version, long ttlMs, Mode mode, long since) {
    byte[] value = version.value();
    OpenBlock block = block(to, mode);
    if (!block.rows.hasRoomFor(key.length, value.length)
        || !block.rows.isNext(key, 0, key.length)) {
      send();
      block = block(to, mode);
    }
    block.rows.add(key, value, ttlMs, version.stamp().modification());
    block.unchangedSince = Math.max(block.unchangedSince, since);
    added(1, key.length + value.length + (isCopy ? block.addAuthor(version.stamp().author()) : 0));
  }

  /** Grants a lease before the following puts, unless it exists. */
  public void grant(Destination to, long leaseId, long ttlMs) {
    singles.add(
        write(to, new Operation.GrantLease(to.tenantId(), to.shard(), to.epoch(), leaseId, ttlMs)));
    // The caller's next put must get into the same batch, because a retry can reorder batches.
    rows += OPERATION_ROWS;
  }

  /** Sends the batch if it is full. */
  public void sendIfFull() {
    added(0, 0);
  }

  /** Deletes a range of a shard, in steps of one revision each, and blocks until it is empty. */
  public void deleteRange(Destination of, byte[] start, byte[] end) {
    Operation step =
        new Operation.DeleteRange(
            of.tenantId(), of.shard(), of.epoch(), start, end, Limits.MAX_DELETE_STEP);
    do {
      singles.add(write(of, step));
      rows += OPERATION_ROWS;
      flush();
    } while (window.hasMoreToDelete());
  }

  /** Adds a deletion, and sends the batch when it is full. */
  public void delete(Destination to, byte[] key, Condition condition) {
    int shard = StoreKeys.routedShard(to.shard());
    // The name of a kept version may be longer than a key.
    singles.add(
        write(
            to,
            StoreKeys.isKept(to.shard())
                ? new Operation.DeleteRange(
                    to.tenantId(), shard, to.epoch(), key, Keys.successor(key), 1)
                : new Operation.Delete(to.tenantId(), shard, to.epoch(), condition, key)));
    added(OPERATION_ROWS, key.length);
  }

  /** Changes a tenant's revisions after all earlier writes, and blocks until that is applied. */
  public void revise(Destination of, Operation.Revise.Action action, long revision) {
    flush();
    window.send(
        List.of(
            new Command.Data(
                new Operation.Revise(of.tenantId(), of.shard(), of.epoch(), action, revision))),
        0);
    window.drain();
  }

  private static Mode modeOf(Condition condition) {
    return switch (condition.kind()) {
      case ALWAYS -> Mode.OVERWRITE;
      case ABSENT -> Mode.IF_ABSENT;
      case REVISIONS -> Mode.IF_UNCHANGED;
      case EXISTS -> throw new IllegalArgumentException("a block has no mode for " + condition);
    };
  }

  private OpenBlock block(Destination to, Mode mode) {
    OpenBlock block = lastBlock;
    if (block == null || block.id.mode() != mode || !block.id.destination().equals(to)) {
      boolean isFirst = blocks.isEmpty();
      block =
          blocks.computeIfAbsent(
              new BlockId(to, mode),
              id -> new OpenBlock(id, isFirst ? firstRows : new SortedBlock.Builder(0, isCopy)));
      lastBlock = block;
    }
    return block;
  }

  private void added(int moreRows, int moreBytes) {
    rows += moreRows;
    bytes += moreBytes;
    if (rows >= fullRows || bytes >= MAX_BYTES) {
      send();
    }
  }

  /** Counts a key that was read, so that reading is throttled and cancellable too. */
  public void keyRead() {
    if (readKeys++ % KEYS_BETWEEN_CANCEL_CHECKS == 0) {
      BackupStore.throwIfCancelled(cancelled);
    }
    if (readKeys > READ_KEYS) {
      readKeys = 0;
      throttle.passReplicated(0, cancelled);
    }
  }

  /**
   * Applies the puts with a lease that the action adds in their order, after all earlier writes.
   */
  public void inOrder(Runnable action) {
    flush();
    isOrdered = true;
    action.run();
    flush();
    isOrdered = false;
  }

  /** Blocks until all writes are applied. */
  public void flush() {
    if (rows > 0) {
      send();
    }
    sendWaiting();
    window.drain();
  }

  /** How many of the applied writes changed nothing since their condition failed, by intent. */
  public Map<RevertEffect, Long> failedConditions() {
    return window.failedConditions();
  }

  private void sendWaiting() {
    if (beginPause != null) {
      BackupStore.throwIfCancelled(cancelled);
      beginPause.run();
      beginPause = null;
    }
    while (!waiting.isEmpty()) {
      Batch next = waiting.removeFirst();
      window.send(
          tokens.isEmpty() ? next.writes() : next.writes().stream().map(this::withToken).toList(),
          next.bytes());
      if (isOrdered || throttle.isGivingWay()) {
        window.drain();
      }
      throttle.passReplicated(next.bytes(), cancelled);
    }
    waitingBytes = 0;
  }

  private Command.Data withToken(Command.Data write) {
    long token = Objects.requireNonNull(tokens.get(write.operation().tenantId()));
    return new Command.Data(write.operation().withEpoch(token), write.context());
  }

  private void send() {
    List<Command.Data> writes = new ArrayList<>(singles);
    blocks.values().forEach(block -> writes.add(write(block.id.destination(), block.build())));
    waiting.addLast(new Batch(writes, bytes));
    waitingBytes += bytes + rows * WAITING_ROW_BYTES;
    if (beginPause == null || waitingBytes >= MAX_WAITING_BYTES) {
      sendWaiting();
    }
    fullRows =
        Math.min(fullRows + FIRST_ROWS, throttle.isGivingWay() ? MAX_ROWS_GIVING_WAY : MAX_ROWS);
    singles.clear();
    blocks.clear();
    lastBlock = null;
    rows = 0;
    bytes = 0;
    readKeys = 0;
  }
}
