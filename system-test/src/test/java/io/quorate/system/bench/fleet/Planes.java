package io.quorate.system.bench.fleet;

import static io.quorate.system.harness.ResultTable.cell;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.system.harness.Command;
import io.quorate.system.harness.Distribution;
import io.quorate.system.harness.http.Json;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.Writer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;

/** The processes of the Go program that imitate planes on one store. For one thread. */
final class Planes implements AutoCloseable {
  /** Of one plane. Each has its own connection. */
  static final int WATCHES = 60;

  /** A process needs a file descriptor for each connection. */
  static final int PER_PROCESS = 100;

  private static final long POLL_MS = 100;

  /** How long a start may make no progress. */
  private static final Duration STALL = Duration.ofMinutes(1);

  /** No probe repeats the keys that an earlier one has left in a store. */
  private static final AtomicLong PROBES = new AtomicLong();

  private record Load(Process process, Writer commands, BufferedReader replies) {
    void send(String command) throws IOException {
      commands.write(command + "\n");
      commands.flush();
    }

    JsonNode request(String command) throws IOException {
      send(command);
      String reply = replies.readLine();
      if (reply == null) {
        throw new IOException("the load has exited");
      }
      return Json.parse(reply);
    }
  }

  private final Path program;
  private final FleetStore store;
  private final List<FleetStore.Backend> backends;
  private final List<Load> loads = new ArrayList<>();
  private int watches;

  Planes(Path program, FleetStore store, List<FleetStore.Backend> backends) {
    this.program = program;
    this.store = store;
    this.backends = backends;
  }

  /** Compiles the program, and returns its file. */
  static Path build() throws IOException, InterruptedException {
    Distribution distribution = Distribution.find();
    Path program = distribution.buildDirectory().resolve("planes");
    String sources = distribution.root().resolve("system-test/etcd/planes").toString();
    List<String> command =
        List.of("go", "build", "-C", sources, "-buildvcs=false", "-o", program.toString());
    Command.run(command, Map.of(), Duration.ofMinutes(10)).orFail();
    return program;
  }

  /** Starts whole planes, and returns when all their watches deliver. */
  void startPlanes(int first, int count) throws IOException, InterruptedException {
    startWatching("plane", first, count);
  }

  /** The same for planes that only have their connections and watches. */
  void startWatchers(int first, int count) throws IOException, InterruptedException {
    startWatching("watcher", first, count);
  }

  private void startWatching(String role, int first, int count)
      throws IOException, InterruptedException {
    for (int started = 0; started < count; started += PER_PROCESS) {
      int more = Math.min(PER_PROCESS, count - started);
      launch("-role=" + role, "-first=" + (first + started), "-count=" + more);
      watches += more * WATCHES;
      probe();
      awaitProgress("caught_up", watches, "watches had started");
    }
  }

  /** Starts a client that stores a list, and returns when it begins to read it in a loop. */
  void startLister(int plane, int megabytes) throws IOException, InterruptedException {
    launch("-role=lister", "-first=" + plane, "-megabytes=" + megabytes);
    awaitProgress("stored_bytes", megabytes * 1_000_000L, "bytes were stored");
  }

  private void launch(String... flags) throws IOException {
    String servers =
        backends.stream()
            .map(backend -> backend.url().getAuthority() + "=" + backend.health())
            .collect(Collectors.joining(","));
    ProcessBuilder builder =
        new ProcessBuilder(
            program.toString(),
            "-backends=" + servers,
            "-ca=" + store.authority(),
            "-credentials=" + store.credentials());
    builder.command().addAll(List.of(flags));
    Process process = builder.redirectError(ProcessBuilder.Redirect.INHERIT).start();
    loads.add(new Load(process, process.outputWriter(UTF_8), process.inputReader(UTF_8)));
  }

  /** The wait ends, because the count has a bound, and must keep rising. */
  private void awaitProgress(String count, long wanted, String what)
      throws IOException, InterruptedException {
    long most = 0;
    long riseNanos = System.nanoTime();
    for (long now = progress(count); now < wanted; now = progress(count)) {
      if (now > most) {
        most = now;
        riseNanos = System.nanoTime();
      } else if (System.nanoTime() - riseNanos > STALL.toNanos()) {
        throw new IOException(
            cell("%,d of %,d %s, and no more in %d s", now, wanted, what, STALL.toSeconds()));
      }
      Thread.sleep(POLL_MS);
    }
  }

  /**
   * Has each plane write to all its resources, and returns when all watches have delivered that.
   */
  void awaitWatches(Duration patience) throws IOException, InterruptedException {
    long start = System.nanoTime();
    probe();
    for (long back = progress("caught_up"); back < watches; back = progress("caught_up")) {
      if (System.nanoTime() - start > patience.toNanos()) {
        throw new IOException(
            cell("%,d of %,d watches were back after %d s", back, watches, patience.toSeconds()));
      }
      Thread.sleep(POLL_MS);
    }
  }

  private void probe() throws IOException {
    String command = "probe " + PROBES.incrementAndGet();
    for (Load load : loads) {
      load.send(command);
    }
  }

  private long progress(String count) throws IOException {
    store.checkAlive();
    long sum = 0;
    for (Load load : loads) {
      sum += load.request("progress").required(count).asLong();
    }
    return sum;
  }

  /** What has happened since the previous call. */
  Tally takeTally() throws IOException {
    Tally tally = new Tally();
    for (Load load : loads) {
      tally.add(load.request("report"));
    }
    return tally;
  }

  @Override
  public void close() {
    loads.forEach(load -> load.process().destroyForcibly().onExit().join());
  }
}
