package io.quorate.system.fault;

import static io.quorate.system.harness.Await.PATIENCE;

import io.quorate.system.checker.Outages;
import io.quorate.system.checker.watch.WatchJudge;
import io.quorate.system.fault.inject.Fault;
import io.quorate.system.fault.inject.FaultContext;
import io.quorate.system.fault.inject.NoVictimException;
import io.quorate.system.harness.AdminApi;
import io.quorate.system.harness.Await;
import io.quorate.system.harness.net.NetworkedCluster;
import io.quorate.system.workload.LoadKeys;
import io.quorate.system.workload.RegisterLoad;
import io.quorate.system.workload.expiry.ExpiryLoad;
import io.quorate.system.workload.history.Operation;
import io.quorate.system.workload.history.Recorder;
import io.quorate.system.workload.history.Result;
import io.quorate.system.workload.transaction.TransactionLoad;
import io.quorate.system.workload.watch.Compactions;
import io.quorate.system.workload.watch.WatchLoad;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Runs one stretch: it starts the workloads, injects and heals the faults of a slot, waits for the
 * recovery, and checks the histories. For one thread, used once.
 */
final class StretchRun {
  /**
   * From this rate on a load is steady: enough that every fault meets requests in flight. How much
   * a cluster bears is measured by the soak, which sets 300.
   */
  static final int LEAST_OPERATIONS_PER_SECOND = Integer.getInteger("fault.rate", 50);

  /** Five servers that have just started compile on the cores that they serve with. */
  private static final Duration WARM_UP = Duration.ofMinutes(3);

  private static final long RATE_WINDOW_MS = 2_000;

  private final NetworkedCluster cluster;
  private final List<RegisterLoad.SignedInGateway> endpoints;
  private final LoadKeys keys;
  private final EventLog timeline;
  private final Tally tally;
  private final Path directory;
  private final List<String> injected = new ArrayList<>();

  StretchRun(
      NetworkedCluster cluster,
      List<RegisterLoad.SignedInGateway> endpoints,
      LoadKeys keys,
      EventLog timeline,
      Tally tally,
      Path directory) {
    this.cluster = cluster;
    this.endpoints = endpoints;
    this.keys = keys;
    this.timeline = timeline;
    this.tally = tally;
    this.directory = directory;
  }

  void run(int number, Slot slot, FaultContext context, long seed)
      throws IOException, InterruptedException {
    List<AdminApi> gateways = cluster.gatewayIds().stream().map(cluster::admin).toList();
    try (WatchLoad watchers = new WatchLoad(endpoints, keys, seed);
        Compactions compactions = new Compactions(watchers, gateways, seed)) {
      run(number, slot, context, seed, watchers, compactions);
    } catch (AssertionError e) {
      tally.problem(number + ": " + slot + ": watchers: " + e + ": " + e.getCause());
    }
  }

  private void run(
      int number,
      Slot slot,
      FaultContext context,
      long seed,
      WatchLoad watchers,
      Compactions compactions)
      throws IOException, InterruptedException {
    RegisterLoad load = new RegisterLoad(endpoints, keys, seed, RegisterLoad.Mix.ALL);
    TransactionLoad transactions = new TransactionLoad(endpoints, keys, seed);
    ExpiryLoad endings = new ExpiryLoad(endpoints, keys, seed);
    WatchJudge.Histories histories =
        new WatchJudge.Histories(load.recorder(), transactions.recorder(), endings.recorder());
    try (load;
        transactions;
        endings) {
      try {
        attack(number, slot, context, histories, endings);
      } catch (InterruptedException e) {
        throw e;
      } catch (Exception | AssertionError e) {
        tally.problem(number + ": " + slot + ": " + e);
      }
    } catch (AssertionError e) {
      tally.problem(number + ": clients met what the contract does not foresee: " + e.getCause());
    }
    compactions.close();
    tally.count(histories.load());
    tally.count(histories.transactions());
    tally.count(histories.endings());
    if (tally.goesOn()) {
      try {
        endings.awaitEnds(endpoints.get(0));
        StretchJudge judge = new StretchJudge(cluster, endpoints.get(0), keys, tally);
        timeline.add(number + ": " + judge.judge(histories, watchers, compactions.givenUp()));
      } catch (AssertionError | IOException e) {
        tally.problem(number + ": " + slot + ": after it: " + e);
      }
    }
    if (!tally.goesOn()) {
      HistoryFile.write(directory.resolve("history-" + number + ".jsonl.gz"), histories);
    }
  }

  private void attack(
      int number,
      Slot slot,
      FaultContext context,
      WatchJudge.Histories histories,
      ExpiryLoad endings)
      throws Exception {
    Recorder recorder = histories.load();
    long before = steady(histories);
    int start = recorder.size();
    long from = System.nanoTime();
    long healed = inject(number, slot, context);
    cluster.health().awaitServing();
    writesOfEveryGroup(recorder, healed);
    long recoveryMs = (System.nanoTime() - healed) / 1_000_000;
    // What ends does so while the rate is measured: nobody has to wait for it later.
    endings.close();
    long after = steady(histories);
    List<Operation> history = recorder.from(start);
    long to = System.nanoTime();
    long outage = longest(Outages.longestMs(history, from, to, o -> "client " + o.client()));
    long ofGroup = longest(Outages.longestMs(history, from, to, o -> keys.groupOf(o.key())));
    timeline.add(
        String.format(
            "%s: %s operations/s before, %s after; serving %s ms after the heal; longest without a"
                + " write: client %s ms, group %s ms",
            number, before, after, recoveryMs, outage, ofGroup));
    tally.add(
        new RunResult.Stretch(List.copyOf(injected), before, after, recoveryMs, outage, ofGroup));
  }

  private static long longest(Map<String, Long> outages) {
    return outages.isEmpty() ? 0 : Collections.max(outages.values());
  }

  /** A fault that has begun, and when it is to end. */
  private record Open(Fault fault, String label, long endNanos) {}

  /** Injects and heals; returns when the last was healed. */
  private long inject(int number, Slot slot, FaultContext context) throws Exception {
    List<Open> open = new ArrayList<>();
    try {
      long start = System.nanoTime();
      for (int i = 0; i < slot.faults().size(); i++) {
        sleepUntil(start + i * slot.offset().toNanos());
        begin(number, slot.faults().get(i), context).ifPresent(open::add);
      }
      open.sort(Comparator.comparingLong(Open::endNanos));
      while (!open.isEmpty()) {
        sleepUntil(open.get(0).endNanos());
        heal(number, open.remove(0));
      }
    } finally {
      for (Open left : open) {
        heal(number, left);
      }
    }
    return System.nanoTime();
  }

  private Optional<Open> begin(int number, Slot.Planned planned, FaultContext context)
      throws Exception {
    String label = planned.kind().label();
    long end = System.nanoTime() + planned.duration().toNanos();
    timeline.add(number + ": " + label + ", for " + planned.duration().toMillis() + " ms");
    Fault fault = planned.kind().in(context);
    try {
      String done = fault.inject();
      injected.add(label);
      timeline.add(number + ": " + label + ": " + done);
      return Optional.of(new Open(fault, label, end));
    } catch (NoVictimException e) {
      timeline.add(number + ": " + label + ": not now: " + e.getMessage());
      return Optional.empty();
    }
  }

  private void heal(int number, Open open) throws Exception {
    String words = open.fault().heal();
    timeline.add(number + ": " + open.label() + " healed" + (words.isEmpty() ? "" : ": " + words));
  }

  private static void sleepUntil(long nanos) throws InterruptedException {
    long millis = (nanos - System.nanoTime()) / 1_000_000;
    if (millis > 0) {
      Thread.sleep(millis);
    }
  }

  /** Waits until the load runs well; returns its rate. */
  private static long steady(WatchJudge.Histories histories) throws InterruptedException {
    long[] rate = new long[1];
    Await.until(
        "a steady load",
        WARM_UP,
        () -> {
          long before = histories.known();
          long start = System.nanoTime();
          Thread.sleep(RATE_WINDOW_MS);
          rate[0] = (histories.known() - before) * 1_000_000_000L / (System.nanoTime() - start);
          return rate[0] >= LEAST_OPERATIONS_PER_SECOND
              ? Optional.empty()
              : Optional.of(rate[0] + " operations per second");
        });
    return rate[0];
  }

  /** Waits until every group was written through every gateway since a moment. */
  private void writesOfEveryGroup(Recorder recorder, long since) throws InterruptedException {
    Set<String> groups = new HashSet<>(keys.groupByTag().values());
    int wanted = groups.size() * endpoints.size();
    Set<String> seen = new HashSet<>();
    int[] read = {recorder.size()};
    Await.until(
        "every group is written through every gateway",
        PATIENCE,
        () -> {
          List<Operation> fresh = recorder.from(read[0]);
          read[0] += fresh.size();
          for (Operation operation : fresh) {
            if (operation.calledNanos() - since > 0
                && operation.result() instanceof Result.Written) {
              seen.add(
                  keys.groupOf(operation.key()) + " by " + operation.client() % endpoints.size());
            }
          }
          return seen.size() == wanted ? Optional.empty() : Optional.of("only " + seen);
        });
  }
}
