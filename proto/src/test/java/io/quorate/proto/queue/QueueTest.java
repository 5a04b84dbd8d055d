package io.quorate.proto.queue;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.key.Shards;
import io.quorate.proto.op.Entry;
import io.quorate.proto.op.LeaseIds;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Whose turn it is follows from the keys alone. */
final class QueueTest {
  private static final QueueName DEPLOY = lock("deploy");

  private static QueueName lock(String name) {
    return new QueueName(QueueName.Kind.LOCK, name.getBytes(UTF_8));
  }

  private static Entry place(long leaseId, long createRevision) {
    return new Entry(DEPLOY.key(leaseId), new byte[0], createRevision, createRevision, 1);
  }

  private static Entry key(String key, long createRevision) {
    return new Entry(key.getBytes(UTF_8), new byte[0], createRevision, createRevision, 1);
  }

  @Test
  void nobodyHoldsAnEmptyQueue() {
    Queue queue = Queue.of(DEPLOY, List.of());
    assertThat(queue.holder()).isNull();
    assertThat(queue.standing(7)).isInstanceOf(Queue.Standing.Absent.class);
  }

  @Test
  void whoCameFirstHoldsAndEachWaitsForTheOneBefore() {
    // By key the order is another one.
    Queue queue = Queue.of(DEPLOY, List.of(place(1, 30), place(2, 10), place(3, 20)));
    assertThat(queue.standing(2)).isEqualTo(new Queue.Standing.Holds(queue.places().get(0)));
    assertThat(queue.places()).extracting(Candidate::leaseId).containsExactly(2L, 3L, 1L);
    Queue.Standing.Waits last = (Queue.Standing.Waits) queue.standing(1);
    assertThat(last.before().leaseId()).isEqualTo(3);
    assertThat(last.holder().leaseId()).isEqualTo(2);
    assertThat(last.ahead()).isEqualTo(2);
    assertThat(last.own().fencingToken()).isEqualTo(30);
  }

  @Test
  void aKeyThatIsWrittenAgainKeepsItsPlace() {
    Entry rewritten = new Entry(DEPLOY.key(2), "new".getBytes(UTF_8), 40, 10, 5);
    Queue queue = Queue.of(DEPLOY, List.of(rewritten, place(3, 20)));
    assertThat(queue.standing(2)).isInstanceOf(Queue.Standing.Holds.class);
  }

  @Test
  void whatIsNoPlaceDoesNotCount() {
    Queue queue =
        Queue.of(
            DEPLOY,
            List.of(
                key("locks/{deploy}/notes", 1),
                key("locks/{deploy}/0000000000000000", 2),
                key("locks/{deploy}/000000000000000A", 3),
                key("locks/{deploy}/ffffffffffffffff", 4),
                key("locks/{deploy}/000000000000000a/b", 5),
                place(10, 6)));
    assertThat(queue.places()).extracting(Candidate::leaseId).containsExactly(10L);
  }

  @Test
  void keysSayTheirLease() {
    Random random = new Random(7);
    for (int i = 0; i < 1_000; i++) {
      long leaseId = LeaseIds.ofShard(random.nextInt(Shards.MAX_SHARDS), random.nextLong());
      assertThat(DEPLOY.leaseId(DEPLOY.key(leaseId))).hasValue(leaseId);
    }
    assertThat(new String(DEPLOY.key(0x2a07), UTF_8)).isEqualTo("locks/{deploy}/0000000000002a07");
    assertThat(lock("other").leaseId(DEPLOY.key(7))).isEmpty();
  }

  @Test
  void aQueueIsOfOneShard() {
    for (String text : List.of("deploy", "a/b", "{", "a{b", "ü", "/")) {
      QueueName name = lock(text);
      int shard = Shards.shardOf(text.getBytes(UTF_8), 1 << 10);
      assertThat(Shards.shardOf(name.key(1), 1 << 10)).as(text).isEqualTo(shard);
      assertThat(Shards.shardOf(name.prefix(), 1 << 10)).as(text).isEqualTo(shard);
    }
  }

  @Test
  void namesHaveLimits() {
    assertThat(lock("x".repeat(512)).prefix()).hasSize(521);
    for (String bad : List.of("", "x".repeat(513), "a}b", "}")) {
      assertThatThrownBy(() -> lock(bad))
          .isInstanceOfSatisfying(
              QuorateException.class,
              error -> assertThat(error.code()).isEqualTo(ErrorCode.INVALID_ARGUMENT));
    }
  }

  @Test
  void candidatesFollowTheChanges() {
    Candidates candidates = new Candidates(DEPLOY);
    assertThat(candidates.first()).isNull();
    candidates.put(place(9, 10));
    candidates.put(place(1, 20));
    candidates.put(key("locks/{deploy}/by-hand", 1));
    assertThat(candidates.first()).extracting(Candidate::leaseId).isEqualTo(9L);
    candidates.put(new Entry(DEPLOY.key(9), "v".getBytes(UTF_8), 30, 10, 2));
    assertThat(candidates.first()).extracting(place -> place.entry().modRevision()).isEqualTo(30L);
    candidates.delete(DEPLOY.key(9));
    candidates.delete(DEPLOY.key(9));
    assertThat(candidates.first()).extracting(Candidate::leaseId).isEqualTo(1L);
    // Who comes back stands at the end.
    candidates.put(place(9, 40));
    assertThat(candidates.first()).extracting(Candidate::leaseId).isEqualTo(1L);
    candidates.delete(DEPLOY.key(1));
    assertThat(candidates.first()).extracting(Candidate::fencingToken).isEqualTo(40L);
  }
}
