package io.quorate.gateway.watch;

import static java.nio.charset.StandardCharsets.UTF_8;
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
import io.quorate.internal.v1.ClusterRecord;
import io.quorate.model.catalog.FormatLevel;
import io.quorate.model.routing.RoutingTable;
import io.quorate.model.watch.Positions;
import io.quorate.model.watch.WatchStart;
import io.quorate.model.watch.WatchedKeys;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.key.KeyRange;
import io.quorate.proto.op.Change;
import io.quorate.proto.op.ChangeFilter;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.RepetitionInfo;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The requests that many watches of one tenant cause, and what each of them receives. */
final class FeedsTest {
  private static final GatewayMetrics METRICS = new GatewayMetrics(new SimpleMeterRegistry());

  private boolean mayReceive = true;
  private final FakeLoop loop = new FakeLoop();
  private final HistoryNode node = new HistoryNode();
  private final Dispatcher dispatcher =
      new Dispatcher(
          new Routing(), node, loop, BatchLimits.DEFAULTS, METRICS, SlowLog.OFF, Traces.OFF);
  private final WatchHub hub =
      new WatchHub(
          dispatcher,
          new LoopScheduler(loop),
          new BufferBudget(64 << 20),
          new SharedLimit("watches", 50_000),
          _ -> mayReceive,
          60_000,
          75_000,
          METRICS);

  private static final class Routing implements CurrentRouting {
    private final RoutingTable table =
        RoutingTable.of(
            WatchHubTest.Table.view("g1")
                .setCluster(
                    ClusterRecord.newBuilder().setFormatLevel(FormatLevel.SUPPORTED.number()))
                .build());

    @Override
    public RoutingTable table() {
      return table;
    }

    @Override
    public void suspectStale() {}
  }

  private final class Client implements WatchSink {
    final WatchedKeys keys;
    final long after;
    final List<Change> received = new ArrayList<>();
    final Future<OpenWatch> open;
    Runnable leave = () -> {};
    Runnable drained = () -> {};
    boolean isFull;
    @Nullable ErrorCode ended;

    Client(String prefix, long after, boolean previousValues) {
      this.keys =
          WatchedKeys.ofPrefix(
              2, prefix.getBytes(UTF_8), new ChangeFilter(true, true, previousValues));
      this.after = after;
      this.open = hub.open(keys, new WatchStart.FromRevision(after + 1), () -> {}, this);
    }

    void drain() {
      Runnable task = drained;
      drained = () -> {};
      isFull = false;
      task.run();
    }

    /** Checks that it has exactly its changes up to a revision. */
    void assertHasAllUpTo(long revision) {
      assertThat(
              received.stream().map(change -> change.revision() + " " + change.hasPreviousValue()))
          .containsExactlyElementsOf(
              node.changes(new KeyRange(keys.start(), keys.end()), after).stream()
                  .filter(change -> change.revision() <= revision)
                  .map(change ->
                      change.revision()
                          + " "
                          + (keys.filter().previousValues() && change.hasPreviousValue()))
                  .toList());
    }

    @Override
    public void begin(Positions at, Runnable whenGone) {
      leave = whenGone;
    }

    @Override
    public void changes(WatchPage page) {
      page.transactions().forEach(revision -> received.addAll(revision.changes()));
    }

    @Override
    public void progress(Positions at) {
      assertHasAllUpTo(at.at(0));
    }

    @Override
    public void end(QuorateException why, Positions at) {
      ended = why.code();
    }

    @Override
    public void cut() {}

    @Override
    public boolean isFull() {
      return isFull;
    }

    @Override
    public void whenDrained(Runnable task) {
      drained = task;
    }

    @Override
    public boolean mayStall() {
      return true;
    }
  }

  /** Serves requests until only polls without changes are left. */
  private void settle() {
    do {
      loop.advance(2);
    } while (node.reply(() -> true, false));
  }

  private void timeOutPolls() {
    loop.advance(20_000);
    node.reply(() -> true, true);
    settle();
  }

  private List<Client> watch(int count, long after) {
    List<Client> clients =
        IntStream.range(0, count).mapToObj(i -> new Client("r" + i + "/", after, true)).toList();
    settle();
    assertThat(clients).allMatch(client -> client.open.succeeded());
    return clients;
  }

  private void put(String key, int bytes) {
    node.put(key, bytes);
    settle();
  }

  @ParameterizedTest
  @ValueSource(ints = {10, 3_000})
  void idleWatchesShareOnePoll(int count) {
    watch(count, 1);
    assertThat(node.requests).isLessThanOrEqualTo(4);
    timeOutPolls();
    node.requests = 0;

    timeOutPolls();
    timeOutPolls();

    assertThat(node.requests).isEqualTo(2);
  }

  @ParameterizedTest
  @ValueSource(ints = {10, 3_000})
  void onlyAResumedWatchThatHasMissedAChangeReadsTheHistory(int count) {
    watch(2, 1);
    put("r7/a", 10);
    put("other", 10);
    node.requests = 0;

    List<Client> resumed = watch(count, 1);

    assertThat(node.requests).isEqualTo(1);
    resumed.forEach(client -> client.assertHasAllUpTo(3));
  }

  @ParameterizedTest
  @ValueSource(ints = {10, 3_000})
  void withoutALeaderOneRequestAtATimeLooksForIt(int count) {
    List<Client> clients = watch(count, 1);
    node.isLeader = false;
    node.requests = 0;

    for (int ms = 0; ms < 4_000; ms += 10) {
      node.reply(() -> true, false);
      loop.advance(10);
      assertThat(node.pending()).isLessThanOrEqualTo(1);
    }
    node.isLeader = true;
    loop.advance(200);
    put("r3/a", 10);

    assertThat(node.requests).isLessThan(120);
    assertThat(clients).allMatch(client -> client.ended == null);
    assertThat(clients.get(3).received).hasSize(1);
  }

  @ParameterizedTest
  @CsvSource({"1, 1000", "200, 1000000"})
  void narrowWatchesDoNotReceiveTheValuesOfABusyTenant(int count, long mostBytes) {
    List<Client> clients = watch(count, 1);

    for (int i = 0; i < 500; i++) {
      put("r1" + i + "x", 100_000);
    }
    put("r0/a", 10);

    assertThat(node.sentBytes).isLessThan(mostBytes);
    assertThat(clients.getFirst().received).hasSize(1);
  }

  @Test
  void aSlowWatcherDelaysNoOther() {
    List<Client> clients = watch(2, 1);
    clients.get(0).isFull = true;

    for (int i = 0; i < 20; i++) {
      put("r0/a", 100_000);
      put("r1/a", 10);
      assertThat(clients.get(1).received).hasSize(i + 1);
    }

    clients.get(0).drain();
    settle();
    clients.get(0).assertHasAllUpTo(node.revision);
  }

  @Test
  void aWaiterForALockIsWokenWhileItsTenantsWatchesAreThrottled() {
    mayReceive = false;
    NextChange wait =
        NextChange.await(
            hub,
            WatchedKeys.ofPrefix(2, "lock".getBytes(UTF_8), ChangeFilter.ALL),
            1,
            () -> {},
            () -> {});
    settle();

    put("lock", 1);

    assertThat(wait.revision().result()).isEqualTo(2);
  }

  @Test
  void aPurgedKeyEndsOnlyItsOwnWatches() {
    List<Client> clients = watch(3, 1);
    timeOutPolls();
    node.purged = "r1/secret";

    put("r1/secret", 10);
    put("r2/a", 10);

    assertThat(clients)
        .extracting(client -> client.ended)
        .containsExactly(null, ErrorCode.REVISION_COMPACTED, null);
    assertThat(clients.get(2).received).hasSize(1);
  }

  @Test
  void aValueThatWasPurgedSinceIsNotServedFromMemory() {
    watch(2, 1);
    put("r1/secret", 10);
    node.purged = "r1/secret";

    Client late = new Client("r1/", 1, false);
    settle();

    assertThat(late.open.cause()).hasMessageContaining("compacted");
  }

  @Test
  void aFeedOfAllKeysKnowsTheLastChange() {
    watch(2, 1);

    put("other", 10);

    assertThat(hub.progress(2)).isEqualTo(new FeedProgress(2, 1));
  }

  /**
   * The seed varies the sizes of values, so that some runs narrow their feeds and others never do.
   */
  @RepeatedTest(60)
  void eachWatchGetsExactlyItsChanges(RepetitionInfo run) {
    Random random = new Random(run.getCurrentRepetition());
    int valueBytes = 1 << random.nextInt(4, 18);
    List<Client> clients = new ArrayList<>();
    for (int step = 0; step < 1_500; step++) {
      String name = Integer.toString(random.nextInt(300));
      Client some = clients.isEmpty() ? null : clients.get(random.nextInt(clients.size()));
      switch (random.nextInt(16)) {
        case 0, 1 ->
            clients.add(
                new Client(
                    name,
                    Math.max(1, node.revision - random.nextInt(1 << random.nextInt(8))),
                    random.nextInt(8) == 0));
        case 2, 3, 4, 5 -> node.put(name, random.nextInt(valueBytes));
        case 6 -> node.isLeader = random.nextInt(8) > 0;
        case 7 -> loop.advance(random.nextInt(20) == 0 ? 2_000 : 10);
        case 8 -> {
          if (some != null && some.open.succeeded()) {
            some.assertHasAllUpTo(some.open.result().position().at(0));
            some.leave.run();
            clients.remove(some);
          }
        }
        case 9 -> {
          if (some != null && some.isFull) {
            some.drain();
          } else if (some != null) {
            some.isFull = true;
          }
        }
        default -> {
          node.reply(random::nextBoolean, random.nextInt(30) == 0);
          loop.advance(1);
        }
      }
    }
    node.isLeader = true;
    clients.forEach(Client::drain);
    for (int i = 0; i < 100; i++) {
      loop.advance(20);
      settle();
    }

    assertThat(clients).allSatisfy(client -> client.assertHasAllUpTo(node.revision));
    clients.forEach(client -> client.leave.run());
    timeOutPolls();
    assertThat(hub.feeds().isEmpty()).as("nothing is kept without watches").isTrue();
  }
}
