package io.quorate.system.bench.profile;

import static io.quorate.system.harness.ResultTable.cell;

import io.quorate.system.bench.CpuMeter;
import io.quorate.system.harness.Command;
import io.quorate.system.harness.Distribution;
import io.quorate.system.harness.ResultPage;
import io.quorate.system.harness.ResultTable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/**
 * The servers' CPU time per operation by layer, as a table with a column for each piece of work
 * that was profiled. Without an async-profiler, the work just runs.
 */
public final class LayerProfile {
  private static final Duration COMMAND = Duration.ofSeconds(30);

  private final Map<String, Map<Layer, Double>> columns = new LinkedHashMap<>();

  /** What the servers are profiled during. */
  public interface Work<T> {
    T run() throws IOException, InterruptedException;
  }

  private static boolean isAvailable() {
    return profiler().isPresent();
  }

  /** What the variable ASYNC_PROFILER names: the library, or the directory of a distribution. */
  private static Optional<Path> profiler() {
    return Optional.ofNullable(System.getenv("ASYNC_PROFILER"))
        .map(Path::of)
        .flatMap(
            path ->
                Stream.of(
                        path,
                        path.resolve("lib/libasyncProfiler.so"),
                        path.resolve("build/libasyncProfiler.so"))
                    .filter(Files::isRegularFile)
                    .findFirst());
  }

  /**
   * Profiles some work, and leaves stacks for flame graphs in {@code system-test/target/profiles}.
   *
   * @param title of its column, and of its files
   * @param operations how many it had, by its result
   */
  public <T> T add(String title, Map<String, Long> pids, Work<T> work, ToLongFunction<T> operations)
      throws IOException, InterruptedException {
    if (!isAvailable()) {
      System.out.println("no CPU time by layer: ASYNC_PROFILER names no async-profiler");
      return work.run();
    }
    Path profiler = profiler().orElseThrow();
    for (long pid : pids.values()) {
      command(profiler, pid, "start,event=cpu");
    }
    CpuMeter meter = new CpuMeter(pids);
    T result = work.run();
    Map<String, Long> usedMicros = meter.usedMicros();
    Path directory =
        Files.createDirectories(Distribution.find().root().resolve("system-test/target/profiles"));
    Map<Layer, Double> micros = new EnumMap<>(Layer.class);
    for (Map.Entry<String, Long> process : pids.entrySet()) {
      Path file =
          directory.resolve(title.replace(' ', '-') + "-" + process.getKey() + ".collapsed");
      command(profiler, process.getValue(), "stop,collapsed,file=" + file);
      Layers layers = Layers.of(Files.readAllLines(file));
      double each =
          usedMicros.getOrDefault(process.getKey(), 0L) / (double) operations.applyAsLong(result);
      for (Layer layer : Layer.values()) {
        micros.merge(layer, each * layers.share(layer), Double::sum);
      }
    }
    columns.put(title, micros);
    return result;
  }

  /** Publishes the table between the marks of that name, if anything was profiled. */
  public void publish(ResultPage page, String mark) throws IOException {
    if (columns.isEmpty()) {
      return;
    }
    ResultTable table =
        new ResultTable(row("Layer", columns.keySet().stream().map(title -> title + ", µs")));
    for (Layer layer : Layer.values()) {
      table.add(row(layer.title(), sums(layer::equals)));
    }
    table.add(row("**Total**", sums(layer -> true)));
    page.publish(mark, table.text(page.caption()));
  }

  private Stream<String> sums(Predicate<Layer> layers) {
    return columns.values().stream()
        .map(micros -> micros.keySet().stream().filter(layers).mapToDouble(micros::get).sum())
        .map(sum -> cell("%.1f", sum));
  }

  private static String[] row(String title, Stream<String> cells) {
    return Stream.concat(Stream.of(title), cells).toArray(String[]::new);
  }

  /** By the JDK's own means, which load the library into a process that runs. */
  private static void command(Path profiler, long pid, String command)
      throws IOException, InterruptedException {
    Path jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd");
    List<String> line =
        List.of(
            jcmd.toString(),
            Long.toString(pid),
            "JVMTI.agent_load",
            profiler.toAbsolutePath().toString(),
            // In quotes, or jcmd takes what stands before an equals sign for an option of its own.
            '"' + command + '"');
    String out = Command.run(line, Map.of(), COMMAND).orFail().out();
    if (!out.contains("return code: 0")) {
      throw new IOException("the profiler refused \"" + command + "\": " + out);
    }
  }
}
