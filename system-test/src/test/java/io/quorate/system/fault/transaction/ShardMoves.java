package io.quorate.system.fault.transaction;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.client.admin.JobInfo;
import io.quorate.proto.key.Shards;
import io.quorate.system.move.Moves;
import io.quorate.system.workload.transaction.Step;
import io.quorate.system.workload.transaction.Transaction;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;

/**
 * Moves the shards of tenant {@code default}, one job at a time, and remembers where they were.
 * That tells which transactions have certainly spanned groups. For one thread.
 */
final class ShardMoves {
  static final int SHARDS = 16;
  static final List<String> GROUPS = List.of("g1", "g2", "g3");

  /** The kinds of move. */
  enum Kind {
    /** The first shards, so that the tenant gets another home group. */
    HOME,
    /** Any other range. */
    RANGE,
    /** All shards, into one group. */
    MERGE
  }

  /** Each shard's group before a move and after it, with the times of the job's request and end. */
  private record Move(long startNanos, long endNanos, List<String> before, List<String> after) {}

  /** A job that was started, and the move that it is. */
  record Started(JobInfo job, long startNanos, List<String> before) {}

  private final Moves moves;
  private final Random random;
  private final List<Move> past = new ArrayList<>();

  ShardMoves(Moves moves, Random random) {
    this.moves = moves;
    this.random = random;
  }

  Started start(Kind kind) {
    int first = kind == Kind.RANGE ? random.nextInt(1, SHARDS) : 0;
    int last = kind == Kind.MERGE ? SHARDS - 1 : Math.min(SHARDS - 1, first + random.nextInt(6));
    return start(first, last);
  }

  /** The target is a group that does not have the first of the shards. */
  private Started start(int first, int last) {
    List<String> before = owners();
    String target =
        GROUPS.get(
            (GROUPS.indexOf(before.get(first)) + random.nextInt(1, GROUPS.size())) % GROUPS.size());
    long startNanos = System.nanoTime();
    return new Started(moves.start("default", target, first + "-" + last), startNanos, before);
  }

  /** Waits for a move, and then splits the tenant while one group has most of its shards. */
  void finish(Started started) throws InterruptedException {
    moves.awaitOk(started.job());
    List<String> after = owners();
    past.add(new Move(started.startNanos(), System.nanoTime(), started.before(), after));
    if (GROUPS.stream().anyMatch(group -> Collections.frequency(after, group) > SHARDS * 3 / 4)) {
      int first = random.nextInt(SHARDS / 2);
      finish(start(first, first + SHARDS / 2 - 1));
    }
  }

  /** The group of each shard. */
  List<String> owners() {
    return moves.owners("default");
  }

  static int shardOf(String key) {
    return Shards.shardOf(key.getBytes(UTF_8), SHARDS);
  }

  /**
   * Whether two of its keys can't have been in one group while it ran. A move must have finished.
   */
  boolean spansGroups(Transaction transaction) {
    List<Set<String>> groups =
        transaction.steps().stream()
            .map(Step::key)
            .map(key -> groupsOf(shardOf(key), transaction))
            .toList();
    return groups.stream()
        .anyMatch(one -> groups.stream().anyMatch(other -> Collections.disjoint(one, other)));
  }

  private Set<String> groupsOf(int shard, Transaction during) {
    Set<String> groups = new HashSet<>();
    for (Move move : past) {
      if (move.endNanos() - during.calledNanos() >= 0) {
        groups.add(move.before().get(shard));
        if (move.startNanos() - during.returnedNanos() > 0) {
          return groups;
        }
      }
    }
    groups.add(past.get(past.size() - 1).after().get(shard));
    return groups;
  }
}
