package io.quorate.gateway.etcd;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.key.KeyRange;
import io.quorate.proto.op.Compare;
import io.quorate.proto.op.Entry;
import io.quorate.proto.op.Outcome;
import io.quorate.proto.op.ReadResult;
import io.quorate.proto.op.StepResult;
import io.quorate.proto.op.Txn;
import io.quorate.proto.op.TxnStep;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** A deletion in steps, while other requests change its range between a read and its step. */
final class SteppedDeletionTest {
  private static final int PAGE_ROWS = 8;

  private final FakeStore store = new FakeStore();

  private static final class FakeStore implements SteppedDeletion.Store {
    final NavigableMap<byte[], Entry> rows = new TreeMap<>(Arrays::compareUnsigned);
    final List<Txn> steps = new ArrayList<>();
    Runnable beforeFirstStep = () -> {};
    int lostStep = -1;
    long revision;

    void put(String key) {
      byte[] bytes = key.getBytes(UTF_8);
      rows.put(bytes, new Entry(bytes, new byte[1], ++revision, 1, 1));
    }

    @Override
    public Future<ReadResult.Page> read(KeyRange range) {
      List<Entry> all = List.copyOf(rows.subMap(range.start(), range.end()).values());
      return Future.succeededFuture(
          new ReadResult.Page(
              revision, all.size() > PAGE_ROWS, all.subList(0, Math.min(PAGE_ROWS, all.size()))));
    }

    @Override
    public Future<Outcome.Committed> commit(Txn step) {
      if (steps.isEmpty()) {
        beforeFirstStep.run();
      }
      steps.add(step);
      return steps.size() - 1 == lostStep
          ? Future.failedFuture(ErrorCode.OUTCOME_UNKNOWN.error("lost"))
          : Future.succeededFuture(apply(step));
    }

    Outcome.Committed apply(Txn step) {
      if (!step.compares().stream().allMatch(this::holds)) {
        return new Outcome.Committed(false, revision, List.of());
      }
      TxnStep.DeleteRange range = (TxnStep.DeleteRange) step.success().get(0);
      var deleted = rows.subMap(range.start(), range.end());
      int count = deleted.size();
      deleted.clear();
      return new Outcome.Committed(true, ++revision, List.of(new StepResult.Deleted(count)));
    }

    private boolean holds(Compare compare) {
      if (compare instanceof Compare.OfKeys keys) {
        return keys.holdsFor(rows.subMap(keys.key(), keys.end()).size());
      }
      Compare.OfRange range = (Compare.OfRange) compare;
      long number = ((Compare.OfNumber) range.each()).number();
      return rows.subMap(range.key(), range.end()).values().stream()
          .allMatch(row -> range.relation().holds(Long.compare(row.modRevision(), number)));
    }

    List<String> keys() {
      return rows.keySet().stream().map(key -> new String(key, UTF_8)).toList();
    }
  }

  /** Prepares the deletion of the 20 keys from p/10 to p/29. */
  private SteppedDeletion deletion(boolean keepsRows) {
    for (int i = 10; i < 30; i++) {
      store.put("p/" + i);
    }
    return new SteppedDeletion(
        store, KeyRange.ofPrefix("p/".getBytes(UTF_8)), store.revision, keepsRows);
  }

  @Test
  void eachPageIsOneStep() {
    store.put("p");
    store.put("p0");
    SteppedDeletion deletion = deletion(false);

    assertThat(deletion.run().succeeded()).isTrue();

    assertThat(store.keys()).containsExactly("p", "p0");
    assertThat(deletion.deleted()).isEqualTo(20);
    assertThat(store.steps).hasSize(3);
    assertThat(deletion.rows()).isEmpty();
  }

  @Test
  void keysThatAreWrittenMeanwhileStay() {
    SteppedDeletion deletion = deletion(false);
    List<String> written = List.of("p/12", "p/14a", "p/21", "p/25a", "p/99");
    store.beforeFirstStep = () -> written.forEach(store::put);

    assertThat(deletion.run().succeeded()).isTrue();

    assertThat(store.keys()).isEqualTo(written);
    assertThat(deletion.deleted()).isEqualTo(18);
  }

  @Test
  void aKeyThatAnotherRequestHasDeletedIsNotReturned() {
    SteppedDeletion deletion = deletion(true);
    store.beforeFirstStep = () -> store.rows.remove("p/13".getBytes(UTF_8));

    assertThat(deletion.run().succeeded()).isTrue();

    assertThat(store.keys()).isEmpty();
    assertThat(deletion.deleted()).isEqualTo(19);
    assertThat(deletion.rows())
        .extracting(row -> new String(row.key(), UTF_8))
        .hasSize(19)
        .isSorted()
        .doesNotContain("p/13");
  }

  @Test
  void aStepThatIsAppliedAfterItsFailureDeletesNoLaterWrite() {
    SteppedDeletion deletion = deletion(false);
    store.lostStep = 1;
    assertThat(deletion.run().failed()).isTrue();
    assertThat(deletion.deleted()).isEqualTo(PAGE_ROWS);

    store.put("p/20");
    store.apply(store.steps.get(1));

    assertThat(store.keys()).contains("p/20");
  }
}
