package io.quorate.system.bench.sick;

import io.quorate.system.fault.inject.Victim;
import io.quorate.system.harness.ResultTable;
import io.quorate.system.harness.net.Network;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Runs cases on one cluster of each system, and reports them. For one thread. */
public final class SickCases {
  private static final Duration WARM_UP = Duration.ofSeconds(10);
  private static final int ATTEMPTS = 3;

  private final List<SickCase> cases;
  private final int minSeconds;
  private final Map<SickCase, Observation> quorate = new LinkedHashMap<>();
  private final Map<SickCase, Observation> etcd = new LinkedHashMap<>();

  public SickCases(List<SickCase> cases, int minSeconds) {
    this.cases = List.copyOf(cases);
    this.minSeconds = minSeconds;
  }

  public void measureQuorate() throws IOException, InterruptedException {
    try (SickQuorate side = new SickQuorate()) {
      for (SickCase.Group group : cases.stream().map(SickCase::group).distinct().toList()) {
        side.select(group);
        new CaseRun(side).warmUp(WARM_UP);
      }
      for (SickCase sickCase : cases) {
        quorate.put(sickCase, observe("Quorate", side, sickCase));
      }
    }
  }

  public void measureEtcd() throws IOException, InterruptedException {
    try (Network network = Network.create(SickEtcd.MEMBERS);
        SickEtcd side = new SickEtcd(network)) {
      for (SickCase sickCase : cases.stream().map(SickCase::inEtcd).distinct().toList()) {
        if (SickEtcd.canSuffer(sickCase.sickness())) {
          etcd.put(sickCase, observe("etcd", side, sickCase));
        }
      }
    }
  }

  private Observation observe(String system, SickSide side, SickCase sickCase)
      throws IOException, InterruptedException {
    System.out.println(system + ": " + sickCase);
    Observation seen = attempt(side, sickCase);
    System.out.println("  " + seen.effect().orElse(Observation.NO_EFFECT));
    System.out.println(
        "  longest stop: %s; writes before: %s; late: %s; named: %s; changes of leader: %s"
            .formatted(
                seen.stop(),
                seen.speedBefore(),
                seen.speedLate(),
                seen.namedCell(),
                seen.leaderCell()));
    return seen;
  }

  private Observation attempt(SickSide side, SickCase sickCase)
      throws IOException, InterruptedException {
    for (int i = 0; i < ATTEMPTS; i++) {
      long startNanos = System.nanoTime();
      Victim victim = side.prepare(sickCase);
      long waitedSeconds = Duration.ofNanos(System.nanoTime() - startNanos).toSeconds();
      System.out.println("  " + victim.host() + " is ready after " + waitedSeconds + " s");
      Optional<Observation> seen = new CaseRun(side).observe(sickCase, victim, minSeconds);
      if (seen.isPresent()) {
        return seen.get();
      }
      System.out.println("  " + victim.host() + " has lost its role before the fault");
    }
    throw new IOException("the leader keeps changing without a fault");
  }

  public ResultTable table() {
    ResultTable table =
        new ResultTable(
            "Fault",
            "Sick node",
            "Longest stop",
            "Writes before",
            "Writes late in the fault",
            "Named by health",
            "Changes of leader",
            "etcd: longest stop",
            "etcd: writes late in the fault");
    quorate.forEach((sickCase, seen) -> {
      Observation other = etcd.get(sickCase.inEtcd());
      String absent = SickEtcd.canSuffer(sickCase.sickness()) ? "–" : "can't be injected";
      table.add(
          sickCase.sickness().label(),
          sickCase.victim(),
          seen.stopCell(),
          seen.speedBefore(),
          seen.speedLate(),
          seen.namedCell(),
          seen.leaderCell(),
          other == null ? absent : other.stopCell(),
          other == null ? "–" : other.speedLate());
    });
    return table;
  }

  /** The requirements that Quorate has missed, and the faults that did not hit etcd. */
  public List<String> problems() {
    List<String> problems = new ArrayList<>();
    quorate.forEach(
        (sickCase, seen) -> seen.problems().forEach(text -> problems.add(sickCase + ": " + text)));
    etcd.forEach((sickCase, seen) -> {
      if (seen.effect().isEmpty()) {
        problems.add("etcd: " + sickCase + ": " + Observation.NO_EFFECT);
      }
    });
    return problems;
  }
}
