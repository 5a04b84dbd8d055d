package io.quorate.system.checker.watch;

import io.quorate.system.workload.LoadKeys;
import io.quorate.system.workload.expiry.ExpiryRecorder;
import io.quorate.system.workload.expiry.ExpiryTimes;
import io.quorate.system.workload.history.Recorder;
import io.quorate.system.workload.transaction.TransactionRecorder;
import io.quorate.system.workload.watch.WatchHistory;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Runs all watch checkers on the events of a workload. Pure. */
public final class WatchJudge {
  private static final int MOST_SHOWN = 20;

  /** The histories of the workloads that ran during the watches. */
  public record Histories(Recorder load, TransactionRecorder transactions, ExpiryRecorder endings) {

    /** How many requests had an answer that tells their effect; for rates. */
    public long known() {
      return load.known() + transactions.known() + endings.operations().known();
    }
  }

  private WatchJudge() {}

  /**
   * Every contradiction, or the first ones and how many there are.
   *
   * @param stored all rows of the load's keys at the end
   * @param givenUp by group the highest revision below which history was asked to be given up while
   *     the watchers ran
   */
  public static List<String> contradictions(
      List<WatchHistory> watchers,
      Histories histories,
      LoadKeys keys,
      Map<String, String> stored,
      Map<String, Long> givenUp) {
    List<String> found = new ArrayList<>();
    MergedHistory history = new MergedHistory(watchers, keys::groupOf);
    StreamChecker checker = new StreamChecker(keys.run());
    for (WatchHistory told : watchers) {
      found.addAll(checker.contradictions(told));
      found.addAll(GapChecker.contradictions(told, history, keys.run(), givenUp));
    }
    found.addAll(history.contradictions());
    found.addAll(
        WriteEventChecker.contradictions(
            history,
            histories.load().all(),
            keys.prefix(),
            keys::groupOf,
            WriteEventChecker.Ends.NONE));
    TransactionRecorder transactions = histories.transactions();
    found.addAll(
        TransactionEventChecker.contradictions(
            history,
            transactions.transactions(),
            transactions.increments(),
            transactions.prefix()));
    ExpiryRecorder endings = histories.endings();
    ExpiryTimes ends = endings.ends();
    found.addAll(
        WriteEventChecker.contradictions(
            history,
            endings.operations().all(),
            endings.prefix(),
            keys::groupOf,
            ends::mayHaveEnded));
    found.addAll(LeaseEventChecker.contradictions(history, ends, endings.prefix(), keys::groupOf));
    for (String prefix : List.of(keys.prefix(), transactions.prefix(), endings.prefix())) {
      found.addAll(ends(history, prefix, stored));
    }
    return shortened(found);
  }

  private static List<String> ends(MergedHistory told, String prefix, Map<String, String> stored) {
    List<String> found = new ArrayList<>();
    Map<String, String> last = told.last(prefix);
    last.forEach((key, value) -> {
      if (!value.equals(stored.get(key))) {
        found.add(key + " holds " + stored.get(key) + ", told last was " + value);
      }
    });
    stored.forEach((key, value) -> {
      if (key.startsWith(prefix) && !last.containsKey(key)) {
        found.add(key + " holds " + value + ", told last was nothing");
      }
    });
    return found;
  }

  private static List<String> shortened(List<String> found) {
    if (found.size() <= MOST_SHOWN) {
      return found;
    }
    List<String> shown = new ArrayList<>(found.subList(0, MOST_SHOWN));
    shown.add("… and " + (found.size() - MOST_SHOWN) + " more about watches");
    return shown;
  }
}
