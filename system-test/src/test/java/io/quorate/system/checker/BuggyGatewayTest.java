package io.quorate.system.checker;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.system.harness.http.Session;
import io.quorate.system.workload.LoadKeys;
import io.quorate.system.workload.RegisterLoad;
import io.quorate.system.workload.history.Operation;
import io.quorate.system.workload.history.Result;
import io.quorate.testreport.SlowTest;
import io.quorate.testreport.Suite;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Runs the register workload against a {@link BuggyGateway}. The checkers must find each bug. */
@SlowTest
@Tag(Suite.BASE)
final class BuggyGatewayTest {
  private static final LoadKeys KEYS = new LoadKeys("fake", Map.of("a", "g1", "b", "g2"));
  private static final int ENOUGH_OPERATIONS = 3_000;

  private record Judged(List<Operation> history, List<String> faults) {}

  /** A bug strikes at random, and may strike where nobody looks again. */
  private static final int ATTEMPTS = 5;

  private static Judged judge(PlantedBug bug, int seed) throws IOException, InterruptedException {
    try (BuggyGateway gateway = new BuggyGateway(bug, seed)) {
      Session session = new Session(gateway.uri(), "default", "admin", "secret");
      RegisterLoad load = new RegisterLoad(gateway.uri(), session, KEYS, seed);
      try (load) {
        load.recorder().awaitMore(ENOUGH_OPERATIONS);
      }
      List<Operation> history = load.recorder().all();
      List<String> faults = new ArrayList<>();
      new LinearizabilityChecker()
          .failures(history)
          .forEach(verdict -> faults.add(verdict.toString()));
      faults.addAll(FinalReads.contradictions(history, gateway.stored()));
      return new Judged(history, faults);
    }
  }

  @Test
  void acceptATrueStoreWithLostAnswers() throws IOException, InterruptedException {
    Judged judged = judge(PlantedBug.NONE, 7);
    assertThat(judged.faults()).isEmpty();
    assertThat(judged.history()).anyMatch(o -> o.result() instanceof Result.Unknown);
    assertThat(judged.history()).anyMatch(o -> o.result() instanceof Result.ConditionFailed);
    assertThat(judged.history()).anyMatch(o -> o.result() instanceof Result.Deleted);
  }

  @ParameterizedTest
  @EnumSource(value = PlantedBug.class, mode = EnumSource.Mode.EXCLUDE, names = "NONE")
  void findEveryPlantedBug(PlantedBug bug) throws IOException, InterruptedException {
    for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
      if (!judge(bug, 7 + attempt).faults().isEmpty()) {
        return;
      }
    }
    throw new AssertionError(bug + " was not found");
  }
}
