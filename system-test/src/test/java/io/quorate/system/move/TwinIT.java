package io.quorate.system.move;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.admin.MoveRequests.ShardRange;
import io.quorate.system.harness.Await;
import io.quorate.system.harness.DevCluster;
import io.quorate.system.move.Twin.Call;
import io.quorate.system.move.Twins.Pair;
import io.quorate.testreport.LongTest;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/**
 * Sends the same random requests to two tenants, of which one keeps moving. Apart from revisions,
 * both must get the same responses.
 *
 * <p>{@code -Dtwin.seed=N} repeats the choices of a run, although not the timing of its moves.
 * {@code -Dtwin.seconds=600} runs longer, {@code -Dtwin.kinds=write,retry} chooses the kinds of
 * request, and {@code -Dtwin.nodes=1} needs less CPU.
 */
@LongTest
final class TwinIT {
  private static final int MIN_MOVES = 20;
  private static final int STEPS_PER_MOVE = 6;
  private static final List<String> GROUPS = List.of("g1", "g2", "g3");

  /** A kind of request, with its share of the steps and the cases that a run must have compared. */
  private enum Kind {
    WRITE(250),
    CONDITIONAL(80, "failed", "other"),
    READ(80),
    RETRY(200),
    LEASE(200),
    COMPACT(8),
    QUOTA(2),
    PAST(100, "scan across moves", "get across moves"),
    HISTORY(50, "across moves"),
    WATCH(30, "live", "resumed", "across moves"),
    REVERT(10, "across moves");

    private final int weight;
    private final String cases;

    Kind(int weight, String... cases) {
      this.weight = weight;
      this.cases = String.join(",", cases);
    }

    Stream<String> required() {
      return Stream.concat(
          Stream.of(name()),
          Stream.of(cases.split(",")).filter(one -> !one.isEmpty()).map(one -> name() + " " + one));
    }
  }

  private final long seed = Long.getLong("twin.seed", System.nanoTime());
  private final Random random = new Random(seed);
  private final List<Kind> kinds = chosenKinds();
  @AutoClose private DevCluster cluster;
  @AutoClose private Moves moves;
  @AutoClose private Twin still;
  @AutoClose private Twin moving;
  @AutoClose private Twin witness;

  private static List<Kind> chosenKinds() {
    String names = System.getProperty("twin.kinds", "");
    return names.isEmpty()
        ? List.of(Kind.values())
        : Arrays.stream(names.toUpperCase(Locale.ROOT).split(",")).map(Kind::valueOf).toList();
  }

  @Test
  void aTenantThatMovesGetsTheSameResponsesAsOneThatStays() throws Exception {
    System.out.println("replay with -Dtwin.seed=" + seed);
    int nodes = Integer.getInteger("twin.nodes", 3);
    cluster =
        DevCluster.start(
            "twins",
            new DevCluster.Options(nodes, GROUPS.size(), Map.of(), false).forBusyMachine());
    moves = new Moves(cluster.client("system"));
    still = create("still");
    moving = create("moving");
    witness = create("witness");
    moves.move(witness.name, "g1", "0-4");
    moves.move(witness.name, "g2", "5-9");
    moves.move(witness.name, "g3", "10-15");
    assertThat(Twins.statuses(witness.send(Twins.putIntoAllShards(Twins.PREFIX, "v"))))
        .containsOnly(201);
    List<ShardRange> home = moves.shards(still.name);

    try (RandomMover mover = new RandomMover(moves, moving.name, GROUPS, random.nextLong())) {
      Twins twins = new Twins(new Pair<>(still, moving), mover::finished);
      run(twins, mover);
      System.out.printf(
          "%d moves %s; compared %s%n", mover.finished(), mover.shapes(), twins.seen());
      assertThat(missing(twins, mover)).as("what the run has not covered").isEmpty();
    }
    assertThat(moves.shards(still.name)).isEqualTo(home);
  }

  private Twin create(String name) throws Exception {
    Twin twin = new Twin(cluster, name);
    Await.untilTrue(
        name + " is served", () -> twin.send(Call.of("GET", "/v1/kv?limit=1")).status() == 200);
    twin.signIn();
    return twin;
  }

  /** Runs for the chosen time, and on a slow machine until everything is covered. */
  private void run(Twins twins, RandomMover mover) throws Exception {
    TwinWrites writes = new TwinWrites(twins, random);
    TwinHistory history = new TwinHistory(twins, writes, random);
    TwinQuotas quotas = new TwinQuotas(twins, witness, cluster.admin(), mover);
    List<Kind> weighted =
        kinds.stream().flatMap(kind -> Collections.nCopies(kind.weight, kind).stream()).toList();
    long endNanos =
        System.nanoTime() + Duration.ofSeconds(Long.getLong("twin.seconds", 60)).toNanos();
    long lastNanos = endNanos + Await.PATIENCE.toNanos();
    while (!mover.hasEnded()
        && System.nanoTime() - (missing(twins, mover).isEmpty() ? endNanos : lastNanos) < 0) {
      if (random.nextInt(STEPS_PER_MOVE) == 0) {
        mover.permit();
      }
      Kind kind = weighted.get(random.nextInt(weighted.size()));
      switch (kind) {
        case WRITE -> writes.write();
        case CONDITIONAL -> writes.writeConditionally();
        case READ -> history.scan();
        case RETRY -> writes.retry();
        case LEASE -> writes.useLease();
        case COMPACT -> history.compact();
        case QUOTA -> quotas.exceed();
        case PAST -> history.readPast();
        case HISTORY -> history.listVersions();
        case WATCH -> history.watch();
        case REVERT -> history.revert();
      }
      twins.saw(kind.name());
    }
    history.scan();
  }

  private List<String> missing(Twins twins, RandomMover mover) {
    Stream<String> cases =
        Stream.of(
                kinds.stream().flatMap(Kind::required),
                ifChosen(
                    Kind.RETRY,
                    Kind.WRITE,
                    "RETRY of put",
                    "RETRY of batch",
                    "RETRY of bulk",
                    "RETRY of prefix"),
                ifChosen(Kind.RETRY, Kind.LEASE, "RETRY of grant", "RETRY of revoke"),
                ifChosen(Kind.RETRY, Kind.COMPACT, "RETRY of compact"),
                ifChosen(Kind.PAST, Kind.COMPACT, "PAST scan compacted", "PAST get compacted"),
                ifChosen(Kind.WATCH, Kind.COMPACT, "WATCH compacted"))
            .flatMap(some -> some)
            .filter(name -> !twins.seen().containsKey(name));
    Stream<String> shapes =
        Stream.of(RandomMover.Shape.values())
            .filter(shape -> mover.shapes().getOrDefault(shape, 0) < 2)
            .map(shape -> "two moves of the shape " + shape);
    Stream<String> count =
        mover.finished() < MIN_MOVES ? Stream.of(MIN_MOVES + " moves") : Stream.empty();
    return Stream.of(cases, shapes, count).flatMap(some -> some).toList();
  }

  private Stream<String> ifChosen(Kind one, Kind other, String... cases) {
    return kinds.containsAll(List.of(one, other)) ? Stream.of(cases) : Stream.empty();
  }
}
