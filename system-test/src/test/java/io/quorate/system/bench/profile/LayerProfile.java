package io.quorate.system.bench.profile;

import static io.quorate.system.harness.ResultTable.cell;

import io.quorate.system.bench.CpuMeter;
import io.quorate.system.bench.ProcessUsage;
import io.quorate.system.harness.Await;
import io.quorate.system.harness.Command;
import io.quorate.system.harness.Distribution;
import io.quorate.system.harness.ResultTable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The option {@code --profile}, which divides the servers' CPU time by layer. */
public final class LayerProfile {
  private static final Duration COMMAND = Duration.ofSeconds(30);

  @Option(
      names = "--profile",
      paramLabel = "LIBRARY",
      description =
          "Print the CPU time by layer, with this libasyncProfiler.so of async-profiler."
              + " The stacks are kept in system-test/target/profiles.")
  @Nullable Path profiler;

  /** What the servers are profiled during. */
  public interface Work<T> {
    T run() throws IOException, InterruptedException;
  }

  public boolean isEnabled() {
    return profiler != null;
  }

  /**
   * Runs some work, and profiles it if the option is given.
   *
   * @param title of its table, and of its files
   * @param operations how many it had, by its result
   */
  public <T> T run(String title, Map<String, Long> pids, Work<T> work, ToLongFunction<T> operations)
      throws IOException, InterruptedException {
    if (profiler == null) {
      return work.run();
    }
    for (long pid : pids.values()) {
      // The signal that attaches to a JVM would end one that has only just started.
      Await.until(
          "process " + pid + " accepts a profiler",
          () -> ProcessUsage.catchesQuit(pid),
          catches -> catches);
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
          directory.resolve(title.replaceAll("\\W+", "-") + "-" + process.getKey() + ".collapsed");
      command(profiler, process.getValue(), "stop,collapsed,file=" + file);
      Layers layers = Layers.of(Files.readAllLines(file));
      double each =
          usedMicros.getOrDefault(process.getKey(), 0L) / (double) operations.applyAsLong(result);
      for (Layer layer : Layer.values()) {
        micros.merge(layer, each * layers.share(layer), Double::sum);
      }
    }
    ResultTable table = new ResultTable(title, "CPU per operation, µs");
    micros.forEach((layer, each) -> table.add(layer.title(), cell("%.1f", each)));
    System.out.println(table.text());
    return result;
  }

  /** By the JDK's own means, which load the library into a process that runs. */
  private static void command(Path profiler, long pid, String command)
      throws IOException, InterruptedException {
    Path jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd");
    List<String> line =
        List.of(
            jcmd.toString(),
            "-J-XX:TieredStopAtLevel=1",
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
