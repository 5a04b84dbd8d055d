package io.quorate.gateway.scan;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.quorate.gateway.batch.BatchLimits;
import io.quorate.gateway.batch.Dispatcher;
import io.quorate.gateway.batch.LoopTimer;
import io.quorate.gateway.fake.FakeGroup;
import io.quorate.gateway.metrics.GatewayMetrics;
import io.quorate.gateway.problem.Problems;
import io.quorate.gateway.routing.CurrentRouting;
import io.quorate.gateway.trace.SlowLog;
import io.quorate.gateway.trace.Traces;
import io.quorate.gateway.upstream.NodeClient;
import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.Cut;
import io.quorate.internal.v1.GroupRecord;
import io.quorate.internal.v1.HistoryPoint;
import io.quorate.internal.v1.ShardRangeRecord;
import io.quorate.internal.v1.TenantRecord;
import io.quorate.model.catalog.FormatLevel;
import io.quorate.model.routing.RoutingTable;
import io.quorate.model.scan.ScanRange;
import io.quorate.proto.bytes.ByteWriter;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.frame.CallFrames;
import io.quorate.proto.frame.ReadFrames;
import io.quorate.proto.frame.Reply;
import io.quorate.proto.grpc.Method;
import io.quorate.proto.key.Shards;
import io.quorate.proto.op.Condition;
import io.quorate.proto.op.Entry;
import io.quorate.proto.op.Operation;
import io.quorate.proto.op.ReadOperation;
import io.quorate.proto.op.ReadResult;
import io.quorate.proto.rpc.Methods;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Merged pages against a sorted map, for many random scans. */
final class ScannerTest {
  private static final int SHARDS = 16;
  private static final long NOW_MS = 1_700_000_000_000L;
  private static final ScanRange ALL = ScanRange.ofPrefix(new byte[0], false, false);
  private static final ReadPoint PAST = new ReadPoint.Past(NOW_MS - 6_000, () -> NOW_MS);

  @Test
  void aSnapshotScanReadsAtACutEvenIfTheFirstRequestForItIsLost() {
    World world = new World(3, new SplittableRandom(1)).withHistory();
    world.lostCuts = 1;
    Scanner scanner = world.scanner(new ReadPoint.Snapshot(true));

    assertThat(world.read(scanner).result().rows()).hasSize(20);
    assertThat(scanner.asOf()).contains(Instant.ofEpochMilli(NOW_MS));
  }

  @Test
  void aScanOfThePastReadsAllGroupsAtTheEarliestTimeThatOneReached() {
    World world = new World(3, new SplittableRandom(1)).withHistory();
    Scanner scanner = world.scanner(PAST);

    assertThat(world.read(scanner).result().rows()).hasSize(20);
    assertThat(scanner.asOf()).contains(Instant.ofEpochMilli(NOW_MS - 6_100));
    assertThat(world.askedMs.values())
        .hasSize(3)
        .containsOnly(List.of(NOW_MS - 6_000, NOW_MS - 6_100));
  }

  @ParameterizedTest
  @ValueSource(longs = {6_200, 60_000})
  void allGroupsGoBackToBeforeATransactionThatOneGroupLacked(long ageMs) {
    World world =
        new World(3, new SplittableRandom(1), FormatLevel.TRANSACTIONS.number()).withHistory();
    world.tornAtMs = NOW_MS - ageMs;
    Scanner scanner = world.scanner(PAST);

    assertThat(world.read(scanner).succeeded()).isTrue();
    assertThat(world.askedMs.get("g2")).endsWith(world.tornAtMs);
    assertThat(scanner.asOf()).contains(Instant.ofEpochMilli(world.tornAtMs));
  }

  @Test
  void onlyTheGroupsOfATransactionGoBackIfOneWasIncompleteAtEveryTime() {
    World world =
        new World(3, new SplittableRandom(1), FormatLevel.TRANSACTIONS.number()).withHistory();
    world.isAlwaysTorn = true;
    Scanner scanner = world.scanner(PAST);

    assertThat(world.read(scanner).result().rows()).hasSize(19);
    assertThat(world.askedMs.get("g2"))
        .map(ms -> NOW_MS - ms)
        .containsExactly(6_000L, 6_100L, 6_350L, 6_600L, 6_000L, 6_100L);
    assertThat(scanner.asOf()).contains(Instant.ofEpochMilli(NOW_MS - 6_350));
  }

  @Test
  void onlyAScanOfThePresentStartsAgainAfterACompaction() {
    World world = new World(3, new SplittableRandom(1)).withHistory();
    world.groups.forEach(group -> group.scanRows = 5);

    world.compactions = 1;
    assertThat(world.read(world.scanner(null)).result().rows()).hasSize(40);
    assertThat(world.compactions).isNegative();
    world.compactions = 1;
    assertThat(world.read(world.scanner(new ReadPoint.Snapshot(true))).result().rows()).hasSize(20);
    world.compactions = 1;
    assertThat(Problems.codeOf(world.read(world.scanner(PAST)).cause()))
        .isEqualTo(ErrorCode.REVISION_COMPACTED);
  }

  @Test
  void aScanOfThePastIsRefusedIfClocksDisagree() {
    World world = new World(3, new SplittableRandom(1)).withHistory();
    for (long skewMs : new long[] {-751, 751}) {
      world.leaderClockMs = NOW_MS + skewMs;
      assertThat(world.read(world.scanner(PAST)).cause()).hasMessageContaining("differ by 751 ms");
    }
  }

  @Test
  void snapshotsAndThePastAreRefusedUntilAllNodesAreUpgraded() {
    World world = new World(3, new SplittableRandom(1), 0).withHistory();

    assertThat(Problems.codeOf(world.read(world.scanner(PAST)).cause()))
        .isEqualTo(ErrorCode.REVISION_COMPACTED);
    assertThat(world.read(world.scanner(PAST)).cause())
        .hasMessageContaining("until all nodes are upgraded");
    assertThat(Problems.codeOf(world.read(world.scanner(new ReadPoint.Snapshot(true))).cause()))
        .isEqualTo(ErrorCode.UNAVAILABLE);
  }

  @Test
  void pagesAreWhatASortedMapHolds() {
    for (int seed = 0; seed < 400; seed++) {
      new Story(seed).run();
    }
  }

  @Test
  void aPageDoesNotReadMuchMoreThanItGives() {
    World world = new World(4, new SplittableRandom(1));
    for (int i = 0; i < 4_000; i++) {
      world.put(
          String.format(Locale.ROOT, "key%05d", i).getBytes(StandardCharsets.UTF_8), new byte[10]);
    }
    Scanner scanner =
        Scanner.begin(world.dispatcher, 2, ScanRange.ofPrefix(new byte[0], false, false), false);
    Future<Scanner.Chunk> chunk = scanner.next(world.budget(1_000, 1 << 30));
    world.run();
    assertThat(chunk.result().rows()).hasSize(1_000);
    assertThat(world.rowsRead).isLessThan(1_800);
  }

  @Test
  void aRangeOfOneShardAsksOneGroup() {
    World world = new World(4, new SplittableRandom(1));
    for (int i = 0; i < 100; i++) {
      world.put(
          String.format(Locale.ROOT, "{order-7}/%05d", i).getBytes(StandardCharsets.UTF_8),
          new byte[10]);
      world.put(
          String.format(Locale.ROOT, "{order-8}/%05d", i).getBytes(StandardCharsets.UTF_8),
          new byte[10]);
    }
    byte[] prefix = "{order-7}/".getBytes(StandardCharsets.UTF_8);
    Scanner scanner =
        Scanner.begin(world.dispatcher, 2, ScanRange.ofPrefix(prefix, false, false), false);
    Future<Scanner.Chunk> chunk = scanner.next(world.budget(1_000, 1 << 30));
    world.run();
    assertThat(chunk.result().rows()).hasSize(100);
    assertThat(scanner.revisions()).hasSize(1);
    assertThat(world.rowsRead).isEqualTo(100);
  }

  private static final class Story {
    private final int seed;
    private final SplittableRandom random;
    private final World world;
    private final TreeMap<byte[], byte[]> model = new TreeMap<>(Arrays::compareUnsigned);

    Story(int seed) {
      this.seed = seed;
      this.random = new SplittableRandom(seed);
      this.world = new World(random.nextInt(1, 5), random);
    }

    void run() {
      int keys = random.nextInt(120);
      for (int i = 0; i < keys; i++) {
        byte[] key = key();
        byte[] value = new byte[random.nextInt(20)];
        random.nextBytes(value);
        model.put(key, value);
        world.put(key, value);
      }
      ScanRange range =
          random.nextInt(3) == 0
              ? ScanRange.ofPrefix(
                  random.nextBoolean() ? new byte[0] : key(), false, random.nextBoolean())
              : new ScanRange(bound(), bound(), false, random.nextBoolean());
      List<String> wanted = wanted(range);
      assertThat(scan(range)).as("seed %d", seed).isEqualTo(wanted);
    }

    /** Page by page; each page through the text of its token, and with writes in between. */
    private List<String> scan(ScanRange range) {
      List<String> found = new ArrayList<>();
      PageToken token = null;
      while (true) {
        Scanner scanner =
            new Scanner(world.dispatcher, 2, range, false, token, null, Listing.PLAIN);
        boolean more = true;
        int chunks = random.nextInt(1, 4);
        for (int i = 0; i < chunks && more; i++) {
          Future<Scanner.Chunk> chunk =
              scanner.next(world.budget(random.nextInt(1, 30), random.nextInt(1, 500)));
          world.run();
          assertThat(chunk.succeeded()).as("seed %d: %s", seed, chunk.cause()).isTrue();
          chunk.result().rows().forEach(row -> found.add(text(row.key(), row.value())));
          more = chunk.result().more() && !chunk.result().rows().isEmpty();
        }
        if (!more) {
          return found;
        }
        token = PageToken.decode(scanner.pageToken(), 2, range.fingerprint());
        world.put(key(), new byte[] {1, 2, 3});
      }
    }

    private List<String> wanted(ScanRange range) {
      List<String> wanted = new ArrayList<>();
      model.forEach((key, value) -> {
        if (Arrays.compareUnsigned(key, range.start()) >= 0
            && (range.end().length == 0 || Arrays.compareUnsigned(key, range.end()) < 0)) {
          wanted.add(text(key, value));
        }
      });
      if (range.reverse()) {
        java.util.Collections.reverse(wanted);
      }
      return wanted;
    }

    private byte[] key() {
      int tag = random.nextInt(3) == 0 ? 3 : 0;
      byte[] key = Arrays.copyOf(new byte[] {'{', 'a', '}'}, tag + random.nextInt(1, 4));
      for (int i = tag; i < key.length; i++) {
        key[i] = (byte) new int[] {0, 1, 'a', '{', '}', 0xFE, 0xFF}[random.nextInt(7)];
      }
      return key;
    }

    private byte[] bound() {
      return random.nextInt(4) == 0 ? new byte[0] : key();
    }

    private static String text(byte[] key, byte[] value) {
      return HexFormat.of().formatHex(key) + "=" + HexFormat.of().formatHex(value);
    }
  }

  /** Groups in memory behind a dispatcher whose event loop is a queue. */
  private static final class World implements NodeClient, CurrentRouting {
    private final List<FakeGroup> groups = new ArrayList<>();
    private final RoutingTable table;
    private final Deque<Runnable> tasks = new ArrayDeque<>();
    private final SplittableRandom random;
    private final Dispatcher dispatcher;
    private int rowsRead;

    /** What nodes reply when asked for a cut or a past time. */
    private final Map<String, Long> chosen = new TreeMap<>();

    private long leaderClockMs = NOW_MS;
    private int lostCuts;

    /** How many of the next fetches at a given revision find it compacted. */
    private int compactions;

    World(int groupCount, SplittableRandom random) {
      this(groupCount, random, FormatLevel.RECOVERY.number());
    }

    World(int groupCount, SplittableRandom random, int formatLevel) {
      this.random = random;
      CatalogView.Builder view = CatalogView.newBuilder().setRevision(1).setEpoch(1);
      view.getClusterBuilder().setFormatLevel(formatLevel);
      view.addTenants(TenantRecord.newBuilder().setTenantId(2).setName("t").setShards(SHARDS));
      for (int i = 0; i < groupCount; i++) {
        FakeGroup group = new FakeGroup();
        group.scanRows = random.nextInt(1, 40);
        groups.add(group);
        view.addGroups(GroupRecord.newBuilder().setGroupId("g" + i).addReplicas("n1"));
      }
      for (int shard = 0; shard < SHARDS; shard++) {
        int owner = shard % groupCount;
        groups.get(owner).own(2, shard, 1);
        view.addRoutes(
            ShardRangeRecord.newBuilder()
                .setTenantId(2)
                .setFirstShard(shard)
                .setLastShard(shard)
                .setGroupId("g" + owner)
                .setEpoch(1));
      }
      table = RoutingTable.of(view.build());
      dispatcher =
          new Dispatcher(
              this,
              this,
              new Queue(),
              BatchLimits.DEFAULTS,
              new GatewayMetrics(new SimpleMeterRegistry()),
              SlowLog.OFF,
              Traces.OFF);
    }

    private ReadResult page(FakeGroup group, ReadOperation read) {
      return read.revision() != 0 && compactions-- > 0
          ? new ReadResult.Refused(ErrorCode.REVISION_COMPACTED, "")
          : group.read(read);
    }

    private Future<Cut> cut() {
      if (lostCuts-- > 0) {
        return Future.failedFuture(ErrorCode.OUTCOME_UNKNOWN.error("the node is paused"));
      }
      Cut.Builder cut = Cut.newBuilder().setAtMs(NOW_MS);
      chosen.forEach(
          (id, at) -> cut.putGroups(id, HistoryPoint.newBuilder().setRevision(at).build()));
      return Future.succeededFuture(cut.build());
    }

    final Map<String, List<Long>> askedMs = new TreeMap<>();
    private long lastAskedMs;

    private ReadResult past(String groupId, ReadOperation.RevisionAt at) {
      // Only g1 can't tell its state at the time of the first request.
      long firstMs =
          askedMs.values().stream().flatMap(List::stream).findFirst().orElse(at.timeMs());
      askedMs.computeIfAbsent(groupId, _ -> new ArrayList<>()).add(at.timeMs());
      lastAskedMs = at.timeMs();
      long reachedMs = at.timeMs() - (groupId.equals("g1") && at.timeMs() == firstMs ? 100 : 0);
      return new ReadResult.PastRevision(
          chosen.getOrDefault(groupId, 0L), reachedMs, leaderClockMs);
    }

    /** When g0 applied transaction 7, which g1 still lacks at all later times that are read. */
    private long tornAtMs;

    /** Whether g0 applied such a transaction 250 ms before each time that is read. */
    private boolean isAlwaysTorn;

    private ReadResult commitPoint(String groupId, ReadOperation.Commits read) {
      if (isAlwaysTorn) {
        tornAtMs = lastAskedMs - 250;
      }
      boolean isTorn =
          isAlwaysTorn
              || askedMs.values().stream().flatMap(List::stream).allMatch(ms -> ms > tornAtMs);
      if (groupId.equals("g0") && read.upTo() == 6) {
        return new ReadResult.CommitPoint(read.revision() - 1, 0, 7, tornAtMs);
      }
      return new ReadResult.CommitPoint(
          read.revision(),
          isTorn && groupId.equals("g0") ? 7 : 0,
          isTorn && groupId.equals("g1") ? 7 : 0,
          0);
    }

    Future<Scanner.Chunk> read(Scanner scanner) {
      Future<Scanner.Chunk> chunk = scanner.next(budget(1_000, 1 << 20));
      run();
      return chunk;
    }

    Scanner scanner(@Nullable ReadPoint point) {
      return Scanner.beginAt(dispatcher, 2, ALL, point);
    }

    /** Writes 20 keys, notes the revisions as the chosen ones, and writes 20 more. */
    World withHistory() {
      for (int i = 0; i < 40; i++) {
        if (i == 20) {
          Scanner latest = scanner(null);
          var _ = read(latest);
          chosen.putAll(latest.revisions());
        }
        put(new byte[] {(byte) i}, new byte[1]);
      }
      return this;
    }

    void put(byte[] key, byte[] value) {
      int shard = Shards.shardOf(key, SHARDS);
      groups
          .get(shard % groups.size())
          .apply(new Operation.Put(2, shard, 1, Condition.ALWAYS, key, value));
    }

    Scanner.Budget budget(int rows, long bytes) {
      return new Scanner.Budget(rows, bytes, Long.MAX_VALUE / 2, 1_000_000_000);
    }

    void run() {
      for (Runnable task = tasks.poll(); task != null; task = tasks.poll()) {
        task.run();
      }
    }

    @Override
    @SuppressWarnings("unchecked")
    public <Q, R> Future<R> call(String nodeId, Method<Q, R> method, Q request, long timeoutMs) {
      if (method.equals(Methods.CUTS_TAKE)) {
        return (Future<R>) cut();
      }
      ReadFrames.Request frame = ReadFrames.readRequest(CallFrames.reader((Buffer) request));
      FakeGroup group = groups.get(Integer.parseInt(frame.groupId().substring(1)));
      List<ReadResult> results =
          frame.operations().stream()
              .map(read ->
                  read instanceof ReadOperation.RevisionAt at
                      ? past(frame.groupId(), at)
                      : read instanceof ReadOperation.Commits commits
                          ? commitPoint(frame.groupId(), commits)
                          : page(group, read))
              .toList();
      for (ReadResult result : results) {
        rowsRead += result instanceof ReadResult.Page page ? page.entries().size() : 0;
      }
      ByteWriter out = new ByteWriter(64);
      ReadFrames.writeReply(new Reply.Results<>(results), out);
      return (Future<R>) Future.succeededFuture(Buffer.buffer(out.toByteArray()));
    }

    @Override
    public RoutingTable table() {
      return table;
    }

    @Override
    public void suspectStale() {}

    private final class Queue implements LoopTimer {
      @Override
      public long nanoTime() {
        return 0;
      }

      @Override
      public void soon(Runnable task) {
        if (random.nextBoolean()) {
          tasks.addFirst(task);
        } else {
          tasks.addLast(task);
        }
      }

      @Override
      public void schedule(long delayMs, Runnable task) {
        // First retries run; the periodic sweep would never end.
        if (delayMs < 20) {
          tasks.addLast(task);
        }
      }

      @Override
      public void scheduleNanos(long delayNanos, Runnable task) {
        tasks.addLast(task);
      }

      @Override
      public int random(int bound) {
        return World.this.random.nextInt(bound);
      }
    }
  }

  @Test
  void entriesOfKeysOnlyScansHaveNoValues() {
    World world = new World(2, new SplittableRandom(3));
    world.put(new byte[] {1}, new byte[] {9});
    Scanner scanner =
        Scanner.begin(world.dispatcher, 2, ScanRange.ofPrefix(new byte[0], true, false), false);
    Future<Scanner.Chunk> chunk = scanner.next(world.budget(10, 1 << 20));
    world.run();
    assertThat(chunk.result().rows()).extracting(Entry::value).containsExactly(new byte[0]);
    assertThat(scanner.revisions()).containsOnlyKeys("g0", "g1");
  }
}
