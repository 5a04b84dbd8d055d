package io.quorate.storage.data.commit;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.TxnCall;
import io.quorate.internal.v1.TxnReply;
import io.quorate.model.catalog.FormatLevel;
import io.quorate.model.routing.RoutingTable;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.frame.ReadFrames;
import io.quorate.proto.frame.Reply;
import io.quorate.proto.key.Shards;
import io.quorate.proto.op.Condition;
import io.quorate.proto.op.Lifetime;
import io.quorate.proto.op.Operation;
import io.quorate.proto.op.Outcome;
import io.quorate.proto.op.ReadOperation;
import io.quorate.proto.op.ReadResult;
import io.quorate.proto.op.Txn;
import io.quorate.proto.op.TxnStep;
import io.quorate.proto.op.WriteContext;
import io.quorate.storage.Await;
import io.quorate.storage.data.apply.GroupStateMachine;
import io.quorate.storage.data.apply.InMemorySnapshots;
import io.quorate.storage.data.apply.state.OpenTransactions;
import io.quorate.storage.data.command.Command;
import io.quorate.storage.data.group.Group;
import io.quorate.storage.data.group.GroupClock;
import io.quorate.storage.data.group.GroupLimits;
import io.quorate.storage.data.group.Groups;
import io.quorate.storage.data.group.WaitingCalls;
import io.quorate.storage.data.mvcc.InMemoryStores;
import io.quorate.storage.data.raft.LocalLog;
import io.quorate.storage.data.raft.LocalReplica;
import io.quorate.storage.platform.memory.MemoryBudget;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * Three groups on fake replicas, with their real coordinators. Tenant 1 has shard 0 in g1, shards 1
 * and 2 in g2, and shard 3 in g3. Tenant 2 has four shards in g2, and tenant 3 has one shard there.
 */
public final class TxnCluster implements TxnPeers, Groups, AutoCloseable {
  public static final int SPREAD = 1;
  static final int TOGETHER = 2;
  static final int SINGLE = 3;
  public static final List<String> GROUPS = List.of("g1", "g2", "g3");
  static final int SHARDS = 4;
  static final int WAIT_MS = 30_000;

  /** A key in each shard. */
  public static final List<String> KEYS =
      IntStream.range(0, SHARDS).mapToObj(shard -> key("k", shard)).toList();

  /** The calls that are lost before they arrive. */
  public volatile Predicate<TxnCall> loses = call -> false;

  /** The calls whose replies are lost. */
  volatile Predicate<TxnCall> losesReply = call -> false;

  /** A call arrives when its future completes. */
  volatile Function<TxnCall, CompletionStage<?>> delays =
      call -> CompletableFuture.completedStage(call);

  /** That of the next writes. */
  volatile WriteContext context = WriteContext.NONE;

  final List<TxnCall> calls = new CopyOnWriteArrayList<>();

  private final Map<String, Group> groups = new HashMap<>();
  private final AtomicLong ids = new AtomicLong();
  private final PrepareBatches batches =
      new PrepareBatches((call, timeoutMs) -> PrepareBatches.serve(call, this::deliver));
  private final CatalogView view;
  private volatile RoutingTable routing;

  /** At a format level without parallel commits, so that each transaction takes a decide. */
  public TxnCluster(Path directory) {
    this(directory, FormatLevel.TRANSACTIONS);
  }

  public TxnCluster(Path directory, FormatLevel level) {
    CatalogView.Builder catalog = CatalogView.newBuilder().setRevision(1).setEpoch(1);
    catalog.getClusterBuilder().setFormatLevel(level.number());
    for (String groupId : GROUPS) {
      catalog.addGroupsBuilder().setGroupId(groupId).addReplicas("n1");
      groups.put(groupId, open(groupId, directory.resolve(groupId)));
    }
    for (int tenantId = SPREAD; tenantId <= SINGLE; tenantId++) {
      catalog
          .addTenantsBuilder()
          .setTenantId(tenantId)
          .setName("t" + tenantId)
          .setShards(shardsOf(tenantId));
    }
    route(catalog, SPREAD, 0, 0, "g1");
    route(catalog, SPREAD, 1, 2, "g2");
    route(catalog, SPREAD, 3, 3, "g3");
    route(catalog, TOGETHER, 0, 3, "g2");
    route(catalog, SINGLE, 0, 0, "g2");
    view = catalog.build();
    routing = RoutingTable.of(view);
    groups.values().forEach(group -> TxnCoordinator.attach(group, this));
  }

  private Group open(String groupId, Path directory) {
    GroupStateMachine machine =
        GroupStateMachine.open(
            groupId, directory, new InMemoryStores(), new InMemorySnapshots(), Runnable::run);
    GroupClock clock = new GroupClock(0, System::currentTimeMillis, System::nanoTime);
    return new Group(
        new LocalReplica(groupId, new LocalLog(), machine),
        machine,
        GroupLimits.DEFAULT,
        MemoryBudget.ofHeap(),
        Runnable::run,
        clock,
        () -> false);
  }

  private void route(
      CatalogView.Builder catalog, int tenantId, int first, int last, String groupId) {
    catalog
        .addRoutesBuilder()
        .setTenantId(tenantId)
        .setFirstShard(first)
        .setLastShard(last)
        .setGroupId(groupId)
        .setEpoch(1);
    await(group(groupId).propose(new Command.AssignShards(tenantId, first, last, 1, true)));
  }

  private static int shardsOf(int tenantId) {
    return tenantId == SINGLE ? 1 : SHARDS;
  }

  /** A key with a prefix that is in a shard. */
  static String key(String prefix, int shard) {
    return IntStream.iterate(0, n -> n + 1)
        .mapToObj(n -> prefix + shard + "-" + n)
        .filter(key -> Shards.shardOf(bytes(key), SHARDS) == shard)
        .findFirst()
        .orElseThrow();
  }

  public static byte[] bytes(String text) {
    return text.getBytes(UTF_8);
  }

  public static Txn txn(TxnStep... steps) {
    return new Txn(List.of(), List.of(steps), List.of());
  }

  public static TxnStep add(String key, long by) {
    return new TxnStep.Increment(bytes(key), by);
  }

  public static <T> T await(CompletionStage<T> stage) {
    return stage.toCompletableFuture().orTimeout(60, TimeUnit.SECONDS).join();
  }

  public CatalogView view() {
    return view;
  }

  public Group group(String groupId) {
    return Objects.requireNonNull(groups.get(groupId));
  }

  LocalReplica replica(String groupId) {
    return (LocalReplica) group(groupId).replica();
  }

  public OpenTransactions open(String groupId) {
    return group(groupId).machine().transactions();
  }

  Operation operation(int tenantId, Txn txn) {
    return routing.transaction(tenantId, shardsOf(tenantId), txn);
  }

  public CompletableFuture<Outcome> run(Txn txn) {
    return write(operation(SPREAD, txn), WAIT_MS);
  }

  /** Sends a write as a caller that may wait, to the group of its shard. */
  CompletableFuture<Outcome> write(Operation operation, int waitMs) {
    return write(
        routing.tenant(operation.tenantId()).groupOf(operation.shard()).groupId(),
        operation,
        waitMs);
  }

  CompletableFuture<Outcome> write(String groupId, Operation operation, int waitMs) {
    CompletableFuture<Reply<Outcome>> reply = new CompletableFuture<>();
    new WaitingCalls(group(groupId), waitMs)
        .write(List.of(new Command.Data(operation, context).encode()), reply::complete);
    return reply.thenApply(done ->
        done instanceof Reply.Failed<Outcome> failed
            ? new Outcome.Refused(failed.code())
            : only(done));
  }

  static Operation put(String key, String value, Lifetime lifetime) {
    return new Operation.Put(
        SPREAD,
        Shards.shardOf(bytes(key), SHARDS),
        1,
        Condition.ALWAYS,
        bytes(key),
        bytes(value),
        lifetime);
  }

  public CompletableFuture<ReadResult> read(
      String groupId, ReadOperation read, boolean stale, int waitMs) {
    CompletableFuture<Reply<ReadResult>> reply = new CompletableFuture<>();
    new WaitingCalls(group(groupId), waitMs)
        .read(new ReadFrames.Request(groupId, stale, List.of(read)), reply::complete);
    return reply.thenApply(TxnCluster::only);
  }

  /** A key's value, {@code absent}, or the code of the error. */
  public CompletableFuture<String> get(String key, long revision, boolean stale, int waitMs) {
    int shard = Shards.shardOf(bytes(key), SHARDS);
    return read(
            routing.tenant(SPREAD).groupOf(shard).groupId(),
            new ReadOperation.Get(SPREAD, shard, 1, revision, false, bytes(key)),
            stale,
            waitMs)
        .thenApply(result ->
            result instanceof ReadResult.Found found
                ? new String(found.entry().value(), UTF_8)
                : result instanceof ReadResult.Refused refused ? refused.code().code() : "absent");
  }

  String value(String key) {
    return await(get(key, 0, false, WAIT_MS));
  }

  private static <T> T only(Reply<T> reply) {
    if (reply instanceof Reply.Results<T> results) {
      return results.results().get(0);
    }
    throw new AssertionError(reply);
  }

  /** Starts a transaction, and keeps it committed but unresolved until {@link #heal}. */
  public CompletableFuture<Outcome> commitWithoutResolve(Txn txn) {
    int records = open("g1").recordsOf(SPREAD).size();
    loses = call -> call.getCommand().hasResolve();
    CompletableFuture<Outcome> outcome = run(txn);
    Await.until(() -> open("g1").recordsOf(SPREAD).size() > records);
    return outcome;
  }

  /** Continues with a recovered catalog that has lost a group, which no call reaches any more. */
  void forget(String groupId) {
    CatalogView.Builder recovered = view.toBuilder().setEpoch(1_000).clearRoutes();
    routing = RoutingTable.of(recovered.removeGroups(GROUPS.indexOf(groupId)).build());
    loses = loses.or(call -> call.getGroupId().equals(groupId));
  }

  /** Gives a group a further member in the catalog. */
  void addMember(String groupId, boolean votes) {
    CatalogView.Builder changed = view.toBuilder();
    changed
        .getGroupsBuilder(GROUPS.indexOf(groupId))
        .addReplicas("n2")
        .addAllLearners(votes ? List.of() : List.of("n2"));
    routing = RoutingTable.of(changed.build());
  }

  public void heal() {
    loses = call -> false;
    losesReply = call -> false;
  }

  public void awaitIdle() {
    Await.until(() -> GROUPS.stream().noneMatch(groupId -> open(groupId).has(SPREAD)));
  }

  @Override
  public CompletionStage<TxnReply> call(TxnCall call, long timeoutMs) {
    return batches.call(call, timeoutMs);
  }

  private CompletionStage<TxnReply> deliver(TxnCall call) {
    calls.add(call);
    if (loses.test(call)) {
      return CompletableFuture.failedStage(ErrorCode.NODE_UNREACHABLE.error("the call was lost"));
    }
    return delays
        .apply(call)
        .thenCompose(due -> group(call.getGroupId()).coordinator().serve(call))
        .thenApply(reply -> {
          if (losesReply.test(call)) {
            throw ErrorCode.NODE_UNREACHABLE.error("the reply was lost");
          }
          return reply;
        });
  }

  @Override
  public RoutingTable routing() {
    return routing;
  }

  @Override
  public long randomId() {
    return ids.incrementAndGet();
  }

  @Override
  public Optional<Group> serving(String groupId) {
    return Optional.ofNullable(groups.get(groupId));
  }

  @Override
  public String whyNotServing(String groupId) {
    return "not here";
  }

  @Override
  public void close() {
    GROUPS.forEach(groupId -> replica(groupId).stepDown());
    groups.values().forEach(Group::close);
  }
}
