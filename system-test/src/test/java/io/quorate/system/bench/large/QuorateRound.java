package io.quorate.system.bench.large;

import static io.quorate.system.harness.ResultTable.cell;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.cli.bench.load.LoadResult;
import io.quorate.cli.bench.workload.Mix;
import io.quorate.cli.dev.DevCommand;
import io.quorate.system.bench.CpuMeter;
import io.quorate.system.bench.Jobs;
import io.quorate.system.bench.JvmMemory;
import io.quorate.system.bench.ProcessUsage;
import io.quorate.system.bench.QuorateSide;
import io.quorate.system.bench.WriteBack;
import io.quorate.system.bench.profile.LayerProfile;
import io.quorate.system.harness.AdminApi;
import io.quorate.system.harness.Await;
import io.quorate.system.harness.Cli;
import io.quorate.system.harness.Command;
import io.quorate.system.harness.DevCluster;
import io.quorate.system.harness.ServerProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;

/** The phases of one round on a new Quorate cluster with default settings. */
public final class QuorateRound {
  /** Bounds what hangs. */
  static final Duration DEADLINE = Duration.ofHours(1);

  private final DevCluster cluster;
  private final Dataset dataset;
  private final Confinement confinement;
  private final Recorder recorder;
  private final LayerProfile profile;
  private final QuorateChecks checks;
  private long largestHeapBytes;

  private QuorateRound(
      DevCluster cluster,
      Dataset dataset,
      Confinement confinement,
      Recorder recorder,
      LayerProfile profile)
      throws IOException {
    this.cluster = cluster;
    this.dataset = dataset;
    this.confinement = confinement;
    this.recorder = recorder;
    this.profile = profile;
    this.checks = new QuorateChecks(cluster, dataset);
  }

  /** Runs a round, and removes all of its files except the processes' logs. */
  public static void run(Round round, Recorder recorder, LayerProfile profile)
      throws IOException, InterruptedException {
    int groups = DevCommand.defaultGroups(Runtime.getRuntime().availableProcessors());
    var options = new DevCluster.Options(round.nodes(), groups, Map.of(), false);
    try (Confinement confinement = new Confinement(round);
        DevCluster cluster = DevCluster.start("large", options)) {
      try {
        new QuorateRound(cluster, round.dataset(), confinement, recorder, profile)
            .run(round.phases());
      } finally {
        cluster.discard();
      }
    }
  }

  private void run(Set<Phase> phases) throws IOException, InterruptedException {
    checks.awaitServing(false);
    // This start also confines the servers.
    stop();
    WriteBack.await();
    start(Quantity.EMPTY_START, System.nanoTime());
    load();
    if (phases.contains(Phase.CRASH)) {
      crash(Quantity.CRASH);
    }
    checks.verify("default");
    double perNode = confinement.diskBytes() / (double) cluster.nodeIds().size();
    recorder.add(Quantity.DISK, perNode / dataset.bytes(), "");
    if (phases.contains(Phase.REBOOT)) {
      crash(Quantity.REBOOT);
      checks.verify("default");
    }
    if (phases.contains(Phase.HEAP)) {
      measureHeaps();
    }
    if (phases.contains(Phase.START)) {
      long begun = System.nanoTime();
      stop();
      recorder.elapsed(Quantity.STOP, begun, Map.of());
      WriteBack.await();
      start(Quantity.START, System.nanoTime());
      checks.verify("default");
    }
    if (phases.contains(Phase.BACKUP) || phases.contains(Phase.RESTORE)) {
      JsonNode backup = job(Quantity.BACKUP, Jobs.BACKUPS, "{}");
      if (phases.contains(Phase.RESTORE)) {
        var _ = job(Quantity.RESTORE, Jobs.RESTORES, Jobs.restoreOf(backup, "restored"));
        checks.verify("restored");
        if (phases.contains(Phase.HEAP)) {
          measureHeaps();
        }
      }
    }
    if (phases.contains(Phase.HEAP)) {
      recorder.add(Quantity.HEAP, largestHeapBytes / 1e6, "");
    }
    // Last, because the puts replace the values that the other phases check.
    requests(phases);
    if (phases.contains(Phase.SNAPSHOT)) {
      snapshots();
    }
  }

  private void requests(Set<Phase> phases) throws IOException, InterruptedException {
    // What the load has left to be saved is no cost of these requests.
    CpuMeter.awaitCheckpoints(QuorateSide.pids(cluster));
    QuorateSide side = new QuorateSide(cluster);
    RandomRequests requests = new RandomRequests(dataset, confinement, recorder, side::protocol);
    try {
      if (phases.contains(Phase.REQUESTS)) {
        var _ = profiled(Quantity.GETS, () -> requests.measure(Quantity.GETS, Mix.GETS));
        LoadResult puts = profiled(Quantity.PUTS, () -> requests.measure(Quantity.PUTS, Mix.PUTS));
        recorder.add(Quantity.PUT_P99, puts.percentileMs(99), "");
      }
      if (phases.contains(Phase.COLD)) {
        requests.measureCold(cluster.nodeIds().size(), Quantity.COLD_GETS, Quantity.COLD_PUTS);
      }
    } finally {
      side.signOut();
    }
  }

  private void snapshots() throws IOException {
    long begun = System.nanoTime();
    for (AdminApi.Group group : cluster.admin().dataGroups()) {
      cluster.admin().snapshot(group.groupId(), cluster.nodeIds().get(0));
    }
    recorder.elapsed(Quantity.SNAPSHOT, begun, Map.of());
  }

  /** Streams the records through a named pipe, so that they take no disk space. */
  private void load() throws IOException, InterruptedException {
    Path pipe = cluster.data().resolve("records");
    Command.run(List.of("mkfifo", pipe.toString()), Map.of(), Await.PATIENCE).orFail();
    FutureTask<Boolean> writing =
        new FutureTask<>(() -> {
          dataset.write(pipe);
          return true;
        });
    Thread writer = new Thread(writing, "records");
    writer.setDaemon(true);
    Map<String, String> environment = signIn();
    WriteBack.await();
    CpuMeter meter = new CpuMeter(QuorateSide.pids(cluster));
    long childrenBefore = ProcessUsage.endedChildrenCpuMicros();
    long begun = System.nanoTime();
    writer.start();
    List<String> command =
        new ArrayList<>(List.of("sh", "-c", "exec \"$@\" <\"$0\"", pipe.toString()));
    command.addAll(cluster.distribution().command("kv", "import", "-"));
    profiled(Quantity.LOAD, () -> Command.run(command, environment, DEADLINE)).orFail();
    try {
      var _ = writing.get();
    } catch (ExecutionException e) {
      throw new IOException("the records were not all written", e);
    }
    Files.delete(pipe);
    Map<String, Long> cpu = new LinkedHashMap<>(meter.usedMicros());
    cpu.put("CLI", ProcessUsage.endedChildrenCpuMicros() - childrenBefore);
    recorder.elapsed(Quantity.LOAD, begun, cpu);
  }

  /** Returns the environment of a signed-in CLI. A plain token could expire during the import. */
  private Map<String, String> signIn() {
    Map<String, String> environment = new HashMap<>(cluster.distribution().environment());
    environment.put("XDG_CONFIG_HOME", cluster.data().resolve("cli").toString());
    List<String> login =
        List.of("login", cluster.url().toString(), "--user", "admin", "--password-stdin");
    Cli.runInProcess(environment, cluster.password().getBytes(UTF_8), login).orFail();
    return environment;
  }

  private void crash(Quantity quantity) throws IOException, InterruptedException {
    long begun = System.nanoTime();
    cluster.killAll();
    awaitEnd(cluster.processes());
    if (quantity == Quantity.REBOOT) {
      WriteBack.evict(cluster.data());
      begun = System.nanoTime();
    }
    start(quantity, begun);
  }

  /** Stops as {@code quorate dev stop} does, but never resorts to SIGKILL. */
  private void stop() throws InterruptedException {
    List<ServerProcess> nodes = cluster.nodeIds().stream().map(cluster::node).toList();
    for (List<ServerProcess> together : List.of(List.of(cluster.gateway()), nodes)) {
      together.forEach(
          process -> ProcessHandle.of(process.pid()).ifPresent(ProcessHandle::destroy));
      awaitEnd(together);
    }
  }

  private static void awaitEnd(List<ServerProcess> processes) throws InterruptedException {
    Await.until(
        "the processes end",
        DEADLINE,
        () -> {
          for (ServerProcess process : processes) {
            if (!ProcessUsage.hasEnded(process.pid())) {
              return Optional.of(process + " runs");
            }
          }
          return Optional.empty();
        });
  }

  /** Starts all processes, and records the time until all shards serve. */
  private void start(Quantity quantity, long begun) throws IOException, InterruptedException {
    for (ServerProcess process : cluster.processes()) {
      process.restart();
      confinement.add(List.of(process.pid()));
    }
    var _ =
        profiled(
            quantity,
            () -> {
              checks.awaitServing(quantity != Quantity.EMPTY_START);
              return true;
            });
    recorder.elapsed(quantity, begun, CpuMeter.sinceStart(QuorateSide.pids(cluster)));
    // A majority serves, but the next phase must not pay for the start of the third replica.
    cluster.awaitServing();
    System.out.println(cell("    all replicas up after %.1f s", (System.nanoTime() - begun) / 1e9));
  }

  private JsonNode job(Quantity quantity, String path, String body)
      throws IOException, InterruptedException {
    WriteBack.await();
    CpuMeter meter = new CpuMeter(QuorateSide.pids(cluster));
    long begun = System.nanoTime();
    JsonNode job = profiled(quantity, () -> new Jobs(cluster.admin()).run(path, body));
    recorder.elapsed(quantity, begun, meter.usedMicros());
    return job;
  }

  private <T> T profiled(Quantity quantity, LayerProfile.Work<T> work)
      throws IOException, InterruptedException {
    return profile.run(quantity.title, QuorateSide.pids(cluster), work, result -> dataset.keys());
  }

  private void measureHeaps() throws IOException, InterruptedException {
    // An increment that is being written has buffers, whose size does not depend on the data.
    CpuMeter.awaitCheckpoints(QuorateSide.pids(cluster));
    StringBuilder line = new StringBuilder("    heaps in MB:");
    for (String node : cluster.nodeIds()) {
      long bytes = JvmMemory.of(cluster.node(node).pid()).heapBytes();
      largestHeapBytes = Math.max(largestHeapBytes, bytes);
      line.append(cell(" %.1f", bytes / 1e6));
    }
    System.out.println(line);
  }
}
