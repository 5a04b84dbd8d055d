package io.quorate.system.fault;

import io.quorate.system.checker.HistoryJudge;
import io.quorate.system.checker.watch.WatchJudge;
import io.quorate.system.harness.AdminApi;
import io.quorate.system.harness.KvApi;
import io.quorate.system.harness.net.NetworkedCluster;
import io.quorate.system.workload.LoadKeys;
import io.quorate.system.workload.RegisterLoad.SignedInGateway;
import io.quorate.system.workload.watch.WatchHistory;
import io.quorate.system.workload.watch.WatchLoad;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Checks a stretch in the quiet period after it. For one thread, used once. */
final class StretchJudge {
  private final NetworkedCluster cluster;
  private final SignedInGateway endpoint;
  private final LoadKeys keys;
  private final Tally tally;

  StretchJudge(NetworkedCluster cluster, SignedInGateway endpoint, LoadKeys keys, Tally tally) {
    this.cluster = cluster;
    this.endpoint = endpoint;
    this.keys = keys;
    this.tally = tally;
  }

  /**
   * Judges everything; what is wrong is in the tally.
   *
   * @param givenUp by group, the revision up to which history was compacted
   * @return a summary of what was checked
   */
  String judge(WatchJudge.Histories histories, WatchLoad watchers, Map<String, Long> givenUp)
      throws IOException, InterruptedException {
    List<AdminApi.Group> groups = cluster.health().awaitAgreement();
    tally.agreed(groups.size());
    List<WatchHistory> told = watchers.finish(histories.load());
    tally.count(told);
    try (KvApi kv = new KvApi(endpoint.gateway(), endpoint.session())) {
      Map<String, String> stored = kv.scan(keys.prefix());
      Map<String, String> ofTransactions = kv.scan(histories.transactions().prefix());
      Map<String, String> all = new HashMap<>(stored);
      all.putAll(ofTransactions);
      all.putAll(kv.scan(histories.endings().prefix()));
      HistoryJudge.Findings findings =
          HistoryJudge.judge(histories.load(), keys, stored)
              .and(HistoryJudge.judge(histories.transactions(), ofTransactions))
              .and(HistoryJudge.judge(histories.endings(), keys))
              .and(HistoryJudge.judge(told, histories, keys, all, givenUp));
      tally.add(findings);
      return "judged %s: %s; %s groups agree"
          .formatted(
              inWords(histories, told),
              findings.isEmpty() ? "nothing wrong" : "WRONG",
              groups.size());
    }
  }

  private static String inWords(WatchJudge.Histories histories, List<WatchHistory> told) {
    return "%s operations, %s scans, %s transactions, %s increments, %s operations on keys that end,"
            .formatted(
                histories.load().size(),
                histories.load().scans().size(),
                histories.transactions().transactions().size(),
                histories.transactions().increments().size(),
                histories.endings().operations().size())
        + " %s leases, %s watched changes, %s readings anew"
            .formatted(
                histories.endings().leases().size(),
                told.stream().mapToInt(WatchHistory::events).sum(),
                told.stream().mapToInt(WatchHistory::gaps).sum());
  }
}
