package io.quorate.system.fault.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.system.checker.transaction.CounterChecker;
import io.quorate.system.checker.transaction.TransactionChecker;
import io.quorate.system.harness.Await;
import io.quorate.system.harness.KvApi;
import io.quorate.system.workload.RegisterLoad.SignedInGateway;
import io.quorate.system.workload.transaction.TransactionRecorder;
import java.util.List;
import java.util.Map;

/** Judges the history of a list-append load that has ended. */
final class ListJudge {
  private ListJudge() {}

  /** Fails for an anomaly, or for a key that stays locked. It deletes the load's keys. */
  static void judge(TransactionRecorder recorder, List<SignedInGateway> endpoints)
      throws InterruptedException {
    try (KvApi kv = new KvApi(endpoints.get(0).gateway(), endpoints.get(0).session())) {
      Map<String, String> stored =
          Await.value("the lists are read", Await.PATIENCE, () -> kv.scan(recorder.prefix()));
      assertThat(new TransactionChecker().anomalies(recorder.with(stored))).isEmpty();
      assertThat(CounterChecker.contradictions(recorder.increments(), stored)).isEmpty();
    }
    TransactionCalls.deleteUnlocked(endpoints, recorder.prefix());
  }
}
