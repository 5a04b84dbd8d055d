package io.quorate.gateway.watch;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.quorate.gateway.batch.BatchLimits;
import io.quorate.gateway.batch.Dispatcher;
import io.quorate.gateway.batch.FakeLoop;
import io.quorate.gateway.fair.LoopScheduler;
import io.quorate.gateway.fair.SharedLimit;
import io.quorate.gateway.http.BufferBudget;
import io.quorate.gateway.metrics.GatewayMetrics;
import io.quorate.gateway.routing.CurrentRouting;
import io.quorate.gateway.trace.SlowLog;
import io.quorate.gateway.trace.Traces;
import io.quorate.gateway.upstream.NodeClient;
import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.GroupRecord;
import io.quorate.internal.v1.Handover;
import io.quorate.internal.v1.NodeRecord;
import io.quorate.internal.v1.ShardRangeRecord;
import io.quorate.internal.v1.TenantRecord;
import io.quorate.model.catalog.MoveWorks;
import io.quorate.model.routing.RoutingTable;
import io.quorate.model.watch.Positions;
import io.quorate.model.watch.WatchCursor;
import io.quorate.model.watch.WatchStart;
import io.quorate.model.watch.WatchedKeys;
import io.quorate.proto.bytes.ByteWriter;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.frame.CallFrames;
import io.quorate.proto.frame.ReadFrames;
import io.quorate.proto.frame.Reply;
import io.quorate.proto.grpc.Method;
import io.quorate.proto.op.Change;
import io.quorate.proto.op.ChangeFilter;
import io.quorate.proto.op.Entry;
import io.quorate.proto.op.ReadOperation;
import io.quorate.proto.op.ReadResult;
import io.quorate.v1.WatchStatus;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Watches by the clock of a test, at groups that are at revision 5. */
final class WatchHubTest {
  private static final GatewayMetrics METRICS = new GatewayMetrics(new SimpleMeterRegistry());
  private static final WatchedKeys ALL = WatchedKeys.ofPrefix(2, new byte[0], ChangeFilter.ALL);

  private final FakeLoop loop = new FakeLoop();
  private final Groups groups = new Groups();
  private boolean mayReceive = true;
  private final Table routing = new Table();
  private final Dispatcher dispatcher =
      new Dispatcher(
          routing,
          groups,
          loop,
          new BatchLimits(100, 1 << 20, 60, 1 << 19),
          METRICS,
          SlowLog.OFF,
          Traces.OFF);
  private final LoopScheduler scheduler = new LoopScheduler(loop);
  private final WatchHub hub =
      new WatchHub(
          dispatcher,
          scheduler,
          new BufferBudget(2 << 20),
          new SharedLimit("watches", 50_000),
          tenantId -> mayReceive,
          1_000,
          75_000,
          METRICS);

  /** A question that waits. */
  private record Waiting(String group, Promise<Object> promise) {}

  private static Buffer frame(ReadResult result) {
    ByteWriter out = new ByteWriter(64);
    ReadFrames.writeReply(new Reply.Results<>(List.of(result)), out);
    return Buffer.buffer(out.toByteArray());
  }

  /** Groups that answer from what has changed in them. */
  private static final class Groups implements NodeClient {
    final List<Waiting> waiting = new ArrayList<>();
    final Map<String, List<Change>> history = new HashMap<>();
    final List<Runnable> answers = new ArrayList<>();
    int pageSize = 100;
    int reads;
    boolean isSlow;

    @Override
    @SuppressWarnings("unchecked")
    public <Q, R> Future<R> call(String nodeId, Method<Q, R> method, Q request, long timeoutMs) {
      ReadFrames.Request frame = ReadFrames.readRequest(CallFrames.reader((Buffer) request));
      reads++;
      if (frame.operations().get(0) instanceof ReadOperation.Scan) {
        long revision = after(frame.groupId(), Long.MAX_VALUE).upTo();
        return (Future<R>)
            Future.succeededFuture(frame(new ReadResult.Page(revision, false, List.of())));
      }
      ReadOperation.Changes asked = (ReadOperation.Changes) frame.operations().get(0);
      ReadResult.Changed changed = after(frame.groupId(), asked.fromNow() ? 99 : asked.after());
      Promise<Object> promise = Promise.promise();
      if (asked.waitMs() == 0 || !changed.changes().isEmpty()) {
        Runnable answer = () -> promise.complete(frame(changed));
        if (isSlow) {
          answers.add(answer);
        } else {
          answer.run();
        }
      } else {
        waiting.add(new Waiting(frame.groupId(), promise));
      }
      return (Future<R>) promise.future();
    }

    private ReadResult.Changed after(String group, long revision) {
      List<Change> changes = history.getOrDefault(group, List.of());
      List<Change> page =
          changes.stream().filter(change -> change.revision() > revision).limit(pageSize).toList();
      List<Change> last = page.size() == pageSize ? page : changes;
      return new ReadResult.Changed(
          last.isEmpty() ? 5 : last.get(last.size() - 1).revision(), page);
    }

    /** Answers what was asked; how many questions that were. */
    int answer() {
      List<Runnable> now = List.copyOf(answers);
      answers.clear();
      now.forEach(Runnable::run);
      return now.size();
    }

    void change(String group, Change change) {
      history.computeIfAbsent(group, id -> new ArrayList<>()).add(change);
      List<Waiting> told = waiting.stream().filter(q -> q.group().equals(group)).toList();
      waiting.removeAll(told);
      ReadResult.Changed answer = new ReadResult.Changed(change.revision(), List.of(change));
      told.forEach(question -> question.promise().complete(frame(answer)));
    }
  }

  static final class Table implements CurrentRouting {
    private RoutingTable table = of("g1", "g1");

    @Override
    public RoutingTable table() {
      return table;
    }

    @Override
    public void suspectStale() {}

    /** The group of each shard. */
    static RoutingTable of(String... shards) {
      return RoutingTable.of(view(shards).build());
    }

    /** The second of two shards has moved. */
    static RoutingTable afterMove(Handover move) {
      CatalogView.Builder view = view("g1", move.getSource()).setEpoch(move.getEpoch());
      List<ShardRangeRecord> routes = MoveWorks.rerouted(view.getRoutesList(), 1, 1, move);
      return RoutingTable.of(view.clearRoutes().addAllRoutes(routes).build());
    }

    static CatalogView.Builder view(String... shards) {
      CatalogView.Builder view =
          CatalogView.newBuilder()
              .setRevision(1)
              .setEpoch(1)
              .addNodes(NodeRecord.newBuilder().setNodeId("n1").setAddress("host:1"))
              .addGroups(GroupRecord.newBuilder().setGroupId("g1").addReplicas("n1"))
              .addGroups(GroupRecord.newBuilder().setGroupId("g2").addReplicas("n1"))
              .addGroups(GroupRecord.newBuilder().setGroupId("g3").addReplicas("n1"))
              .addTenants(
                  TenantRecord.newBuilder().setTenantId(2).setName("t2").setShards(shards.length));
      for (int shard = 0; shard < shards.length; shard++) {
        view.addRoutes(
            ShardRangeRecord.newBuilder()
                .setTenantId(2)
                .setFirstShard(shard)
                .setLastShard(shard)
                .setGroupId(shards[shard])
                .setEpoch(1));
      }
      return view;
    }
  }

  /** A client that reads all at once. */
  private final class Sink implements StatusSink {
    final List<Long> told = new ArrayList<>();
    int pages;
    @Nullable WatchPage lastPage;
    int heartbeats;
    int msPerPage;
    boolean isFull;
    boolean isBroken;
    boolean isCut;
    boolean mayStall;
    Runnable whenGone = () -> {};
    @Nullable Runnable whenDrained;
    @Nullable Positions began;
    @Nullable ErrorCode ended;
    @Nullable Positions endedAt;
    WatchStatus status = WatchStatus.getDefaultInstance();

    @Override
    public void setStatus(WatchStatus next) {
      status = next;
    }

    @Override
    public boolean mayStall() {
      return mayStall;
    }

    @Override
    public void begin(Positions at, Runnable gone) {
      began = at;
      whenGone = gone;
    }

    @Override
    public void changes(WatchPage page) {
      pages++;
      lastPage = page;
      loop.spend(msPerPage);
      page.transactions().forEach(transaction -> told.add(transaction.revision()));
    }

    @Override
    public void progress(Positions at) {
      heartbeats++;
    }

    @Override
    public void end(QuorateException why, Positions at) {
      ended = why.code();
      endedAt = at;
    }

    @Override
    public void cut() {
      isCut = true;
    }

    @Override
    public boolean isFull() {
      if (isBroken) {
        throw new IllegalStateException("a bug");
      }
      return isFull;
    }

    @Override
    public void whenDrained(Runnable task) {
      whenDrained = task;
    }

    void drain() {
      isFull = false;
      requireNonNull(whenDrained).run();
    }
  }

  /** Enough for several batches. */
  private List<Sink> watchers(int count) {
    List<Sink> sinks = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      sinks.add(watch());
    }
    return sinks;
  }

  private Sink watch() {
    Sink sink = new Sink();
    Future<OpenWatch> opened = hub.open(ALL, new WatchStart.Now(), () -> {}, sink);
    loop.advance(1_100);
    assertThat(opened.succeeded()).isTrue();
    assertThat(sink.began).isNotNull();
    return sink;
  }

  private void change(String group, long revision) {
    answer(group, revision);
    loop.advance(50);
  }

  private void answer(String group, long revision) {
    answer(group, revision, 1);
  }

  private void answer(String group, long revision, int valueBytes) {
    byte[] key = {'k'};
    Entry put = new Entry(key, new byte[valueBytes], revision, revision, 1);
    groups.change(group, new Change(key, revision, put, null, false));
    loop.run();
  }

  private boolean isAsked(String group) {
    return groups.waiting.stream().anyMatch(question -> question.group().equals(group));
  }

  /** An atomic watch whose client stops reading within a round, before it has got revision 6. */
  private Sink stalledAtomicWatch() {
    Sink sink = new Sink();
    Future<?> opened = hub.openAtomic(ALL, new WatchStart.Now(), () -> {}, sink);
    loop.advance(1_100);
    assertThat(opened.succeeded()).isTrue();
    groups.isSlow = true;
    change("g1", 6);
    sink.isFull = true;
    groups.isSlow = false;
    assertThat(groups.answer()).isPositive();
    change("g1", 7);
    return sink;
  }

  @Test
  void aSlowReaderOfAnAtomicWatchCostsNoReadsAndMissesNothing() {
    Sink sink = stalledAtomicWatch();
    int reads = groups.reads;
    int heartbeats = sink.heartbeats;
    change("g1", 8);
    loop.advance(40_000);
    assertThat(groups.reads).isEqualTo(reads);
    assertThat(sink.heartbeats).isEqualTo(heartbeats);
    assertThat(sink.told).isEmpty();

    sink.drain();
    loop.advance(200);
    assertThat(sink.told).containsExactly(6L, 7L, 8L);
    assertThat(sink.status.getState()).isEqualTo(WatchStatus.State.CURRENT);
  }

  @Test
  void aStalledAtomicWatchEndsAtTheClientsPosition() {
    int timers = loop.waiting();
    Sink sink = stalledAtomicWatch();
    loop.advance(100_000);
    assertThat(sink.ended).isEqualTo(ErrorCode.SLOW_CONSUMER);
    assertThat(requireNonNull(sink.endedAt).at(0)).isEqualTo(5);
    assertThat(sink.isCut).isTrue();
    assertThat(loop.waiting()).as("the watch leaves no timer").isEqualTo(timers);
  }

  @Test
  void aTenantOverItsRateLimitIsToldLater() {
    Sink sink = watch();
    mayReceive = false;
    change("g1", 6);
    assertThat(sink.told).isEmpty();
    mayReceive = true;
    loop.advance(50);
    assertThat(sink.told).containsExactly(6L);
  }

  @Test
  void besideAnotherTenantManyBroadcastsAreNotifiedInSlicesAndInOrder() {
    List<Sink> sinks = new ArrayList<>();
    for (int i = 0; i < 200; i++) {
      Sink sink = new Sink();
      sinks.add(sink);
      hub.open(
          new WatchedKeys(2, new byte[] {0, (byte) i}, new byte[0], ChangeFilter.ALL),
          new WatchStart.Now(),
          () -> {},
          sink);
      loop.advance(1_100);
    }
    scheduler.saw(3);

    answer("g1", 6);
    assertThat(sinks).filteredOn(sink -> sink.pages > 0).hasSizeBetween(1, WatcherBatch.SIZE);
    sinks.remove(199).whenGone.run();
    change("g1", 7);

    assertThat(sinks).allSatisfy(sink -> assertThat(sink.told).containsExactly(6L, 7L));
    assertThat(hub.broadcasts()).isEqualTo(199);
    assertThat(hub.budget().usedBytes()).isZero();
  }

  @Test
  void whoWatchesTheSameSharesAFeed() {
    Sink one = watch();
    Sink other = watch();
    assertThat(hub.broadcasts()).isEqualTo(1);
    change("g1", 6);
    assertThat(one.told).containsExactly(6L);
    assertThat(other.told).containsExactly(6L);
  }

  @Test
  void aWatchThatIsReopenedAddsNoPollAtItsGroup() {
    for (int i = 0; i < 5; i++) {
      watch().whenGone.run();
    }
    Sink last = watch();
    assertThat(groups.waiting).hasSize(1);
    change("g1", 6);
    assertThat(last.told).containsExactly(6L);

    last.whenGone.run();
    change("g1", 7);
    assertThat(groups.waiting).isEmpty();
    assertThat(hub.broadcasts()).isZero();
  }

  /** As when the clients of many long polls return after a change. */
  @Test
  void moreWatchesThanATenantMayHaveOperationsOpenAtOnce() {
    Dispatcher wide =
        new Dispatcher(
            routing, groups, loop, BatchLimits.DEFAULTS, METRICS, SlowLog.OFF, Traces.OFF);
    WatchHub busy =
        new WatchHub(
            wide,
            scheduler,
            new BufferBudget(2 << 20),
            new SharedLimit("watches", 50_000),
            tenantId -> true,
            60_000,
            75_000,
            METRICS);
    groups.isSlow = true;
    List<Future<OpenWatch>> opened = new ArrayList<>();
    for (int i = 0; i <= BatchLimits.DEFAULTS.tenantOperations(); i++) {
      opened.add(busy.open(ALL, new WatchStart.Now(), () -> {}, new Sink()));
    }
    int reads = 0;
    do {
      loop.advance(20);
      reads += groups.answers.size();
    } while (groups.answer() > 0);
    assertThat(opened).allMatch(Future::succeeded);
    assertThat(reads).isLessThan(100);
  }

  private List<Sink> resume(long... revisions) {
    List<Sink> sinks = new ArrayList<>();
    for (long revision : revisions) {
      Sink sink = new Sink();
      sinks.add(sink);
      var _ = hub.open(ALL, new WatchStart.Resume("g1:" + revision), () -> {}, sink);
    }
    loop.run();
    return sinks;
  }

  /** As after the end of a gateway that had them all. */
  @Test
  void whoComeBackAtOnceReadTheHistoryTogether() {
    for (long revision = 6; revision <= 9; revision++) {
      change("g1", revision);
    }
    groups.isSlow = true;
    List<Sink> sinks = resume(6, 6, 8, 9);
    assertThat(groups.answer()).isEqualTo(1);
    loop.run();
    assertThat(sinks)
        .extracting(sink -> sink.told)
        .containsExactly(List.of(7L, 8L, 9L), List.of(7L, 8L, 9L), List.of(9L), List.of());
    change("g1", 10);
    assertThat(sinks)
        .allSatisfy(sink -> assertThat(sink.told).endsWith(10L).doesNotHaveDuplicates());
    assertThat(groups.answers).isEmpty();
  }

  @Test
  void aSinkThatMayStallCatchesUpAfterMinutes() {
    List<Sink> sinks = resume(5, 5);
    sinks.get(0).mayStall = true;
    sinks.forEach(sink -> sink.isFull = true);
    change("g1", 6);

    loop.advance(180_000);
    sinks.get(0).drain();
    loop.run();

    assertThat(sinks).extracting(sink -> sink.ended).containsExactly(null, ErrorCode.SLOW_CONSUMER);
    assertThat(sinks.get(0).told).containsExactly(6L);
  }

  @Test
  void whoseClientIsFullWhenThePageComesReadsItLater() {
    change("g1", 6);
    groups.isSlow = true;
    List<Sink> sinks = resume(5, 5);
    Sink full = sinks.get(1);
    full.isFull = true;
    groups.answer();
    loop.run();
    assertThat(sinks.get(0).told).containsExactly(6L);
    assertThat(full.told).isEmpty();
    full.drain();
    loop.run();
    groups.answer();
    loop.run();
    groups.answer();
    assertThat(full.told).containsExactly(6L);
  }

  @Test
  void aPageThatEndsBeforeAWatcherIsNoneForIt() {
    for (long revision = 6; revision <= 9; revision++) {
      change("g1", revision);
    }
    groups.isSlow = true;
    groups.pageSize = 1;
    List<Sink> sinks = resume(5, 7, 7);
    assertThat(groups.answer()).isEqualTo(1);
    loop.run();
    assertThat(sinks)
        .extracting(sink -> sink.told)
        .containsExactly(List.of(6L), List.of(), List.of());
    groups.pageSize = 100;
    assertThat(groups.answer()).as("the first one's broadcast, and both after 7").isEqualTo(2);
    loop.run();
    assertThat(sinks.get(1).told).containsExactly(8L);
    assertThat(sinks.get(2).told).containsExactly(8L);
  }

  @Test
  void aWatchFromBeforeAMoveJoinsTheBroadcastOfTheNewGroups() {
    Sink before = watch();
    routing.table =
        Table.afterMove(
            Handover.newBuilder()
                .setEpoch(2)
                .setSource("g1")
                .setTarget("g2")
                .setSourceRevision(5)
                .setTargetRevision(5)
                .build());
    Sink after = watch();
    groups.answer();
    loop.run();
    assertThat(before.ended).isNull();
    change("g1", 6);
    change("g2", 7);
    assertThat(before.told).containsExactly(6L, 7L);
    assertThat(after.told).containsExactly(6L, 7L);
    assertThat(after.ended).isNull();
    assertThat(hub.broadcasts()).isEqualTo(1);
  }

  @Test
  void manyWatchesThatAreBehindLeaveRoomForTheirTenantsOtherRequests() {
    Dispatcher wide =
        new Dispatcher(
            routing, groups, loop, BatchLimits.DEFAULTS, METRICS, SlowLog.OFF, Traces.OFF);
    HistoryReads history = new HistoryReads(wide, scheduler, 60_000_000_000L);
    WatchCursor cursor = WatchCursor.of(ALL.layout(routing.table), new WatchStart.Resume("g1:5"));
    groups.isSlow = true;
    List<Future<HistoryReads.Response>> reads = new ArrayList<>();
    for (int i = 0; i < BatchLimits.DEFAULTS.tenantOperations() + 1; i++) {
      byte[] prefix = {(byte) (i >> 8), (byte) i};
      reads.add(history.read(WatchedKeys.ofPrefix(2, prefix, ChangeFilter.ALL), cursor, 0));
    }
    assertThat(wide.get(2, new byte[1], 0, false, false, loop.nanoTime(), () -> false).failed())
        .isFalse();
    WatchCursor elsewhere =
        WatchCursor.of(ALL.layout(Table.of("g2")), new WatchStart.Resume("g2:5"));
    loop.run();
    groups.isSlow = false;
    Future<HistoryReads.Response> ofAnotherGroup = history.read(ALL, elsewhere, 0);
    loop.run();
    assertThat(ofAnotherGroup.succeeded()).isTrue();
    groups.isSlow = true;
    do {
      loop.advance(20);
    } while (groups.answer() > 0);
    assertThat(reads).allMatch(Future::succeeded);
  }

  /** A watcher who leaves in the middle of it has the right place to go on from. */
  @Test
  void aDeliveryToManyLetsOthersInBetween() {
    List<Sink> sinks = watchers(WatcherBatch.SIZE + 1);
    Sink first = sinks.get(0);
    Sink last = sinks.get(WatcherBatch.SIZE);
    answer("g1", 6);
    assertThat(first.told).containsExactly(6L);
    assertThat(last.told).as("it is another's turn").isEmpty();

    hub.close();
    loop.advance(50);
    assertThat(requireNonNull(first.endedAt).at(0)).isEqualTo(6);
    assertThat(last.told).isEmpty();
    assertThat(requireNonNull(last.endedAt).at(0)).isEqualTo(5);
  }

  @Test
  void aDeliveryToManyReachesAllOfThemOnce() {
    List<Sink> sinks = watchers(3 * WatcherBatch.SIZE);
    change("g1", 6);
    change("g1", 7);
    assertThat(sinks).allSatisfy(sink -> assertThat(sink.told).containsExactly(6L, 7L));
  }

  @Test
  void aBusyFeedTellsWhatCameWhileItRestedTogether() {
    routing.table = Table.of("g1", "g2");
    Sink sink = watch();
    sink.msPerPage = 8;
    answer("g1", 6);
    assertThat(sink.told).containsExactly(6L);
    answer("g2", 7);
    loop.advance(3);
    assertThat(sink.told).as("it rests").containsExactly(6L);
    loop.advance(1);
    assertThat(sink.told).containsExactly(6L, 7L);
  }

  @Test
  void aBusyFeedAsksGroupsOnceATurn() {
    Sink sink = watch();
    sink.msPerPage = 8;
    answer("g1", 6);
    assertThat(isAsked("g1")).as("nobody knew that it is busy").isTrue();
    loop.advance(50);
    answer("g1", 7);
    loop.advance(11);
    assertThat(isAsked("g1")).as("more is to gather there").isFalse();
    loop.advance(1);
    assertThat(isAsked("g1")).isTrue();
  }

  @Test
  void eachCohortIsToldAtItsTurnWhatCameSinceItsLastOne() {
    routing.table = Table.of("g1", "g2");
    List<Sink> sinks = watchers(WatcherBatch.SIZE + 1);
    Sink first = sinks.get(0);
    Sink last = sinks.get(WatcherBatch.SIZE);
    first.msPerPage = 8;
    last.msPerPage = 8;
    answer("g1", 6);
    assertThat(first.told).containsExactly(6L);
    answer("g2", 7);
    loop.advance(4);
    assertThat(last.told).containsExactly(6L, 7L);
    assertThat(last.pages).isEqualTo(1);
    assertThat(first.told).as("it is not its turn").containsExactly(6L);
    loop.advance(4);
    assertThat(first.told).containsExactly(6L, 7L);
  }

  @Test
  void groupsAreNotAskedWhileMuchIsNotTold() {
    List<Sink> sinks = watchers(WatcherBatch.SIZE + 1);
    answer("g1", 6, (int) WatchBroadcast.MAX_PENDING_BYTES);
    assertThat(sinks.get(WatcherBatch.SIZE).told).isEmpty();
    assertThat(isAsked("g1")).isFalse();
    loop.advance(1);
    assertThat(sinks.get(WatcherBatch.SIZE).told).containsExactly(6L);
    assertThat(isAsked("g1")).isTrue();
  }

  @Test
  void whoLeavesBeforeItsTurnHoldsNoGroupUp() {
    List<Sink> sinks = watchers(WatcherBatch.SIZE + 1);
    answer("g1", 6, (int) WatchBroadcast.MAX_PENDING_BYTES);
    assertThat(isAsked("g1")).isFalse();
    sinks.get(WatcherBatch.SIZE).whenGone.run();
    loop.advance(1);
    assertThat(isAsked("g1")).isTrue();
  }

  @Test
  void whoDoesNotReadTheEndIsCutOff() {
    Sink sink = watch();
    hub.close();
    assertThat(sink.ended).isEqualTo(ErrorCode.UNAVAILABLE);
    loop.advance(29_000);
    assertThat(sink.isCut).isFalse();
    loop.advance(2_000);
    assertThat(sink.isCut).isTrue();
  }

  /** Else each would have its events written out for itself. */
  @Test
  void whoJoinTogetherAreToldWithOnePage() {
    routing.table = Table.of("g1", "g2", "g3", "g3");
    Sink first = watch();
    first.msPerPage = 8;
    answer("g1", 6);
    answer("g2", 7);
    List<Sink> later = List.of(new Sink(), new Sink());
    later.forEach(sink -> hub.open(ALL, new WatchStart.Now(), () -> {}, sink));
    loop.run();
    answer("g3", 8);
    assertThat(first.told).as("it rests").containsExactly(6L);
    loop.advance(4);
    assertThat(first.told).containsExactly(6L, 7L, 8L);
    assertThat(later).allSatisfy(sink -> assertThat(sink.told).containsExactly(8L));
    assertThat(later.get(0).lastPage).isSameAs(later.get(1).lastPage);
  }

  @Test
  void aBugInOneStreamIsNoOtherOnesTrouble() {
    Sink broken = watch();
    Sink sink = watch();
    broken.isBroken = true;
    change("g1", 6);
    change("g1", 7);
    assertThat(sink.told).containsExactly(6L, 7L);
    loop.advance(20_000);
    assertThat(sink.heartbeats).isPositive();
  }

  @Test
  void aFeedThatIsNotBusyTellsAtOnce() {
    routing.table = Table.of("g1", "g2");
    Sink sink = watch();
    answer("g1", 6);
    answer("g1", 7);
    answer("g2", 6);
    assertThat(sink.told).containsExactly(6L, 7L, 6L);
  }

  @Test
  void whoJoinsWhileChangesAreHeldIsToldOfNoneTwice() {
    routing.table = Table.of("g1", "g2");
    Sink first = watch();
    first.msPerPage = 400;
    answer("g1", 6);
    answer("g2", 7);
    Sink second = new Sink();
    Future<OpenWatch> opened = hub.open(ALL, new WatchStart.Now(), () -> {}, second);
    loop.run();
    assertThat(opened.succeeded()).isTrue();
    assertThat(first.told).as("it rests").containsExactly(6L);
    first.msPerPage = 0;
    loop.advance(50);
    assertThat(first.told).containsExactly(6L, 7L);
    change("g1", 8);
    assertThat(second.told).containsExactly(8L);
    assertThat(first.told).containsExactly(6L, 7L, 8L);
  }
}
