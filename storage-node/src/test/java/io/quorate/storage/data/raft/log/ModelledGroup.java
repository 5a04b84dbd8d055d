package io.quorate.storage.data.raft.log;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;

/** A group's log, and what must be in it after random changes, one of which may have failed. */
final class ModelledGroup {

  /** Each entry is generated from a seed. */
  private record State(long first, TreeMap<Long, Integer> entries, Vote vote) {
    long last() {
      return entries.isEmpty() ? first - 1 : entries.lastKey();
    }

    State copy() {
      return new State(first, new TreeMap<>(entries), vote);
    }
  }

  private final String id;
  private final Random random;
  private final int largest;
  private GroupLog log;
  private State acknowledged = new State(1, new TreeMap<>(), Vote.NONE);
  private State attempted = acknowledged;

  ModelledGroup(String id, long seed, int largest) {
    this.id = id;
    this.random = new Random(seed);
    this.largest = largest;
  }

  String id() {
    return id;
  }

  static byte[] bytes(int seed, int largest) {
    Random content = new Random(seed);
    byte[] bytes = new byte[content.nextInt(largest)];
    content.nextBytes(bytes);
    return bytes;
  }

  /** Compares the log with the model, with the change in flight or without it. */
  void open(GroupLog opened) {
    log = opened;
    if (!matches(acknowledged)) {
      acknowledged = attempted;
    }
    assertThat(matches(acknowledged)).as(id + " as acknowledged, or with the last change").isTrue();
  }

  private boolean matches(State state) {
    if (log.firstIndex() != state.first
        || log.lastIndex() != state.last()
        || !log.vote().equals(state.vote)) {
      return false;
    }
    return state.entries.entrySet().stream()
        .allMatch(e -> java.util.Arrays.equals(log.get(e.getKey()), bytes(e.getValue(), largest)));
  }

  /** Changes something. Returns false when the log failed. */
  boolean step() {
    State next = acknowledged.copy();
    attempted = next;
    boolean done;
    switch (random.nextInt(12)) {
      case 0 -> {
        long kept = next.first + random.nextInt(1 + (int) (next.last() + 2 - next.first));
        next.entries.headMap(kept).clear();
        attempted = new State(kept, next.entries, next.vote);
        done = log.truncatePrefix(kept);
      }
      case 1 -> {
        long kept = next.last() - random.nextInt(1 + Math.min(5, next.entries.size()));
        next.entries.tailMap(kept, false).clear();
        done = log.truncateSuffix(kept);
      }
      case 2 -> {
        Vote vote = new Vote(next.vote.term() + 1, "n" + random.nextInt(3));
        attempted = new State(next.first, next.entries, vote);
        done = log.save(vote);
      }
      case 3 -> {
        if (random.nextInt(10) > 0) {
          return true;
        }
        long first = next.last() + 1 + random.nextInt(100);
        attempted = new State(first, new TreeMap<>(), next.vote);
        done = log.reset(first);
      }
      default -> {
        List<GroupLog.Entry> entries = new ArrayList<>();
        long last = next.last();
        for (int count = 1 + random.nextInt(4); count > 0; count--) {
          int seed = random.nextInt();
          next.entries.put(++last, seed);
          entries.add(new GroupLog.Entry(bytes(seed, largest), seed % 50 == 0));
        }
        done = log.append(entries);
      }
    }
    if (done) {
      acknowledged = attempted;
    }
    return done;
  }
}
