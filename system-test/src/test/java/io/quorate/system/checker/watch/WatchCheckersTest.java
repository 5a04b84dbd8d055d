package io.quorate.system.checker.watch;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.system.workload.LoadKeys;
import io.quorate.system.workload.expiry.ExpiryRecorder;
import io.quorate.system.workload.history.Action;
import io.quorate.system.workload.history.Operation;
import io.quorate.system.workload.history.Result;
import io.quorate.system.workload.transaction.Increment;
import io.quorate.system.workload.transaction.Step;
import io.quorate.system.workload.transaction.Transaction;
import io.quorate.system.workload.transaction.Transaction.Completion;
import io.quorate.system.workload.watch.KeyChange;
import io.quorate.system.workload.watch.KeyChange.Deleted;
import io.quorate.system.workload.watch.KeyChange.Put;
import io.quorate.system.workload.watch.WatchEvent;
import io.quorate.system.workload.watch.WatchHistory;
import io.quorate.system.workload.watch.WatchScope;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Valid and invalid event streams for a history of three writes and a delete. */
final class WatchCheckersTest {
  private static final WatchScope ALL = new WatchScope("all", "", true, false);
  private static final WatchScope PREVIOUS = new WatchScope("previous", "k/", true, true);

  private static final Put A1 = new Put("one", 11, 11, 1);
  private static final Put A2 = new Put("two", 12, 11, 2);
  private static final Put B1 = new Put("other", 13, 13, 1);

  private static final WatchEvent FIRST = put("k/a", null, A1);
  private static final WatchEvent SECOND = put("k/a", A1, A2);
  private static final WatchEvent THIRD = put("k/b", null, B1);
  private static final WatchEvent FOURTH = event(new KeyChange("k/a", new Deleted(14), A2));

  private static WatchEvent put(String key, @Nullable Put before, Put put) {
    return event(new KeyChange(key, put, before));
  }

  private static WatchEvent event(KeyChange... changes) {
    return new WatchEvent("g1", changes[0].state().modRevision(), List.of(changes), 50);
  }

  private static WatchHistory told(WatchScope scope, WatchEvent... events) {
    return new WatchHistory(scope, List.of(span(10, events)));
  }

  private static WatchHistory.Span span(long start, WatchEvent... events) {
    List<WatchEvent> shown = new ArrayList<>();
    for (WatchEvent event : events) {
      shown.add(event);
    }
    return new WatchHistory.Span(Map.of("g1", start), Map.of(), shown, null);
  }

  /** The events as a watcher without previous values receives them. */
  private static WatchHistory toAll(WatchEvent... events) {
    return told(ALL, Arrays.stream(events).map(WatchCheckersTest::bare).toArray(WatchEvent[]::new));
  }

  private static WatchEvent bare(WatchEvent event) {
    return event(
        event.changes().stream()
            .map(change -> new KeyChange(change.key(), change.state(), null))
            .toArray(KeyChange[]::new));
  }

  private static Operation write(String key, String value, Result result) {
    return new Operation(1, key, new Action.Put(value), 0, 1, result);
  }

  private static Operation written(String key, String value, long revision) {
    return write(key, value, new Result.Written(revision, true));
  }

  private static Operation deleted(String key, Result result) {
    return new Operation(1, key, new Action.Delete(), 0, 1, result);
  }

  private static final List<Operation> WRITES =
      List.of(
          written("k/a", "one", 11),
          written("k/a", "two", 12),
          written("k/b", "other", 13),
          deleted("k/a", new Result.Deleted()));

  private static List<String> judge(List<Operation> writes, WatchHistory... watchers) {
    List<String> found = new ArrayList<>();
    MergedHistory history = new MergedHistory(List.of(watchers), key -> "g1");
    for (WatchHistory told : watchers) {
      found.addAll(new StreamChecker("k/").contradictions(told));
      found.addAll(GapChecker.contradictions(told, history, "k/", Map.of("g1", 13L)));
    }
    found.addAll(history.contradictions());
    found.addAll(
        WriteEventChecker.contradictions(
            history, writes, "k/", key -> "g1", WriteEventChecker.Ends.NONE));
    return found;
  }

  private static List<String> judge(WatchHistory... watchers) {
    return judge(WRITES, watchers);
  }

  private static void isFound(List<String> found, String text) {
    assertThat(found).anyMatch(line -> line.contains(text));
  }

  @Test
  void whatHappenedIsRight() {
    assertThat(judge(toAll(FIRST, SECOND, THIRD, FOURTH))).isEmpty();
    assertThat(judge(told(PREVIOUS, FIRST, SECOND, THIRD, FOURTH))).isEmpty();
  }

  @Test
  void aLostEventIsFound() {
    isFound(judge(toAll(FIRST, SECOND, FOURTH)), "acknowledged");
    isFound(judge(toAll(FIRST, THIRD, FOURTH)), "acknowledged");
    isFound(judge(toAll(FIRST, SECOND, THIRD)), "0 deletes were told");
  }

  @Test
  void anEventThatOnlyOneMissesIsFound() {
    WatchHistory whole = toAll(FIRST, SECOND, THIRD, FOURTH);
    isFound(judge(whole, told(PREVIOUS, FIRST, SECOND, FOURTH)), "was not told g1:13");
    WatchScope one = new WatchScope("one", "k/b", false, false);
    assertThat(judge(whole, told(one, THIRD))).isEmpty();
    isFound(judge(whole, told(one)), "was not told g1:13");
  }

  @Test
  void aDoubledOneIsFound() {
    isFound(judge(toAll(FIRST, SECOND, SECOND, THIRD, FOURTH)), "told twice");
    isFound(judge(toAll(FIRST, SECOND, THIRD, FOURTH, SECOND)), "told twice");
  }

  @Test
  void twoOutOfOrderAreFound() {
    isFound(judge(toAll(FIRST, THIRD, SECOND, FOURTH)), "told after revision 13");
    isFound(judge(told(ALL, put("k/a", null, new Put("one", 9, 9, 1)))), "told after revision 10");
  }

  @Test
  void whatNobodyWroteIsFound() {
    WatchEvent invented = put("k/c", null, new Put("never", 15, 15, 1));
    isFound(judge(toAll(FIRST, SECOND, THIRD, FOURTH, invented)), "nobody wrote");
    List<Operation> refused = new ArrayList<>(WRITES);
    refused.add(write("k/c", "never", new Result.NotApplied("503")));
    isFound(judge(refused, toAll(FIRST, SECOND, THIRD, FOURTH, invented)), "nobody wrote");
  }

  @Test
  void whatMayHaveHappenedMayBeTold() {
    WatchEvent late = put("k/c", null, new Put("late", 15, 15, 1));
    List<Operation> unknown = new ArrayList<>(WRITES);
    unknown.add(write("k/c", "late", new Result.Unknown("504")));
    unknown.add(deleted("k/b", new Result.Unknown("504")));
    assertThat(judge(unknown, toAll(FIRST, SECOND, THIRD, FOURTH))).isEmpty();
    assertThat(judge(unknown, toAll(FIRST, SECOND, THIRD, FOURTH, late))).isEmpty();
  }

  @Test
  void anotherValueOrRevisionIsFound() {
    isFound(
        judge(toAll(put("k/a", null, new Put("two", 11, 11, 1)), SECOND, THIRD, FOURTH)),
        "acknowledged");
    WatchEvent later = put("k/b", null, new Put("other", 15, 15, 1));
    isFound(judge(toAll(FIRST, SECOND, FOURTH, later)), "Written");
  }

  @Test
  void aWrongValueBeforeIsFound() {
    isFound(
        judge(told(PREVIOUS, FIRST, put("k/a", null, A2), THIRD, FOURTH)), "before it was Put[");
    isFound(judge(told(PREVIOUS, FIRST, SECOND, put("k/b", A1, B1), FOURTH)), "before it was null");
  }

  @Test
  void versionsWithAGapAreFound() {
    isFound(
        judge(toAll(FIRST, put("k/a", A1, new Put("two", 12, 11, 3)), THIRD, FOURTH)),
        "does not follow");
    isFound(
        judge(toAll(FIRST, SECOND, THIRD, FOURTH, put("k/a", null, new Put("x", 15, 11, 3)))),
        "does not follow null");
    isFound(
        judge(toAll(event(new KeyChange("k/a", new Deleted(11), null)))),
        "delete of what is absent");
  }

  @Test
  void aDisagreementIsFound() {
    WatchEvent otherwise = put("k/b", null, new Put("else", 13, 13, 1));
    isFound(
        judge(toAll(FIRST, SECOND, THIRD, FOURTH), toAll(FIRST, SECOND, otherwise, FOURTH)),
        "others were told");
  }

  /** A watcher that received events up to a revision, hit a compaction, and read some rows. */
  private static WatchHistory away(
      long end, long compactRevision, long start, Map<String, Put> base, WatchEvent... later) {
    WatchHistory.Gap gap = new WatchHistory.Gap(Map.of("g1", end), "g1", compactRevision);
    return new WatchHistory(
        ALL,
        List.of(
            new WatchHistory.Span(Map.of("g1", 10L), Map.of(), List.of(bare(FIRST)), gap),
            new WatchHistory.Span(Map.of("g1", start), base, List.of(later), null)));
  }

  @Test
  void whoReadAnewOwesWhatIsInItsSpansAndWhatItRead() {
    WatchHistory whole = toAll(FIRST, SECOND, THIRD, FOURTH);
    WatchEvent last = bare(FOURTH);
    assertThat(judge(whole, away(11, 12, 13, Map.of("k/a", A2, "k/b", B1), last))).isEmpty();
    assertThat(judge(whole, away(11, 12, 12, Map.of("k/a", A2), bare(THIRD), last))).isEmpty();
    assertThat(judge(whole, away(11, 12, 14, Map.of("k/b", B1)))).isEmpty();
    isFound(judge(whole, away(11, 12, 13, Map.of("k/a", A2, "k/b", B1))), "was not told g1:14");
    isFound(
        judge(whole, away(12, 13, 13, Map.of("k/a", A2, "k/b", B1), last)), "was not told g1:12");
  }

  @Test
  void whatIsLostOrDoubledAroundAGapIsFound() {
    WatchHistory whole = toAll(FIRST, SECOND, THIRD, FOURTH);
    WatchEvent last = bare(FOURTH);
    // Without what came while it was away, and with what comes later.
    isFound(judge(whole, away(11, 12, 13, Map.of("k/a", A2), last)), "k/b is null");
    isFound(judge(whole, away(11, 12, 13, Map.of("k/a", A1, "k/b", B1), last)), "k/a is Put[");
    isFound(
        judge(whole, away(11, 12, 12, Map.of("k/a", A2, "k/b", B1), bare(THIRD), last)),
        "k/b is Put[");
    // A change that the watcher has already read is delivered again.
    isFound(
        judge(whole, away(11, 12, 13, Map.of("k/a", A2, "k/b", B1), bare(THIRD), last)),
        "told after revision 13");
    isFound(judge(whole, away(13, 14, 12, Map.of("k/a", A2), last)), "resync returned older data");
  }

  @Test
  void aGapThatNeedNotBeIsFound() {
    WatchHistory whole = toAll(FIRST, SECOND, THIRD, FOURTH);
    WatchEvent last = bare(FOURTH);
    Map<String, Put> base = Map.of("k/a", A2, "k/b", B1);
    isFound(judge(whole, away(11, 11, 13, base, last)), "history is gone which is there");
    isFound(judge(whole, away(11, 14, 13, base, last)), "more history is gone");
  }

  /** The delete at revision 14, which was delivered at time 50. */
  private static List<String> judgeEnd(long earliestNanos, Operation... more) {
    List<Operation> writes = new ArrayList<>(WRITES.subList(0, 3));
    writes.addAll(List.of(more));
    MergedHistory history =
        new MergedHistory(List.of(toAll(FIRST, SECOND, THIRD, FOURTH)), key -> "g1");
    return WriteEventChecker.contradictions(
        history,
        writes,
        "k/",
        key -> "g1",
        (value, seenNanos) -> value.equals("two") && earliestNanos <= seenNanos);
  }

  @Test
  void anEndMayBeToldWhenItIsTime() {
    assertThat(judgeEnd(50)).isEmpty();
    isFound(judgeEnd(51), "no ends are [Deleted[modRevision=14]]");
    assertThat(judgeEnd(51, deleted("k/a", new Result.Unknown("504")))).isEmpty();
  }

  @Test
  void keysOfALeaseThatEndAtSeveralRevisionsAreFound() {
    ExpiryRecorder recorder = new ExpiryRecorder(new LoadKeys("k", Map.of()));
    for (String value : List.of("one", "other")) {
      Action attach = new Action.PutEnding(value, 0, "7");
      recorder
          .operations()
          .add(new Operation(1, "k/" + value, attach, 0, 1, new Result.Unknown("504")));
    }
    KeyChange first = new KeyChange("k/a", new Deleted(14), null);
    KeyChange second = new KeyChange("k/b", new Deleted(14), null);
    KeyChange later = new KeyChange("k/b", new Deleted(15), null);
    assertThat(judgeLease(recorder, FIRST, THIRD, event(first, second))).isEmpty();
    isFound(judgeLease(recorder, FIRST, THIRD, event(first), event(later)), "ended at [14, 15]");
  }

  private static List<String> judgeLease(ExpiryRecorder recorder, WatchEvent... events) {
    MergedHistory history = new MergedHistory(List.of(told(ALL, events)), key -> "g1");
    return LeaseEventChecker.contradictions(history, recorder.ends(), "k/", key -> "g1");
  }

  private static List<String> judgeTransaction(Completion fate, WatchEvent... events) {
    Transaction transaction =
        new Transaction(
            1, 1, List.of(new Step.Append("k/a", 1), new Step.Append("k/b", 2)), 0, 1, fate);
    MergedHistory history = new MergedHistory(List.of(told(ALL, events)), key -> "g1");
    return TransactionEventChecker.contradictions(history, List.of(transaction), List.of(), "k/");
  }

  @Test
  void halfATransactionIsFound() {
    KeyChange one = new KeyChange("k/a", new Put("1,", 11, 11, 1), null);
    KeyChange other = new KeyChange("k/b", new Put("2,", 11, 11, 1), null);
    KeyChange late = new KeyChange("k/b", new Put("2,", 12, 12, 1), null);
    assertThat(judgeTransaction(Completion.COMMITTED, event(one, other))).isEmpty();
    assertThat(judgeTransaction(Completion.UNKNOWN, event(one, other))).isEmpty();
    assertThat(judgeTransaction(Completion.UNKNOWN)).isEmpty();
    assertThat(judgeTransaction(Completion.ABORTED)).isEmpty();
    isFound(judgeTransaction(Completion.UNKNOWN, event(one)), "told in pieces");
    isFound(judgeTransaction(Completion.COMMITTED, event(one)), "told in pieces");
    isFound(judgeTransaction(Completion.COMMITTED, event(one), event(late)), "told in pieces");
    isFound(judgeTransaction(Completion.COMMITTED), "was not told");
    isFound(judgeTransaction(Completion.ABORTED, event(one, other)), "told, and refused");
  }

  @Test
  void aLostIncrementIsFound() {
    Increment second = new Increment(1, "k/n", 0, 1, Completion.COMMITTED, 2L);
    WatchEvent one = put("k/n", null, new Put("1", 11, 11, 1));
    WatchEvent two = put("k/n", null, new Put("2", 12, 11, 2));
    assertThat(judgeIncrement(second, one, two)).isEmpty();
    isFound(judgeIncrement(second, one), "was not told");
    isFound(judgeIncrement(second, two), "was told as");
  }

  private static List<String> judgeIncrement(Increment increment, WatchEvent... events) {
    MergedHistory history = new MergedHistory(List.of(told(ALL, events)), key -> "g1");
    return TransactionEventChecker.contradictions(history, List.of(), List.of(increment), "k/");
  }
}
