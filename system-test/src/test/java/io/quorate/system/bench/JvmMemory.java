package io.quorate.system.bench;

import io.quorate.system.harness.Command;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/**
 * What a JVM holds.
 *
 * @param heapBytes of objects that a collection has left
 */
public record JvmMemory(long residentBytes, long heapBytes) {
  private static final Duration COMMAND = Duration.ofMinutes(2);

  /** Only every fourth full collection of the serial collector leaves no dead objects behind. */
  private static final int COLLECTIONS = 4;

  /** Right after a full collection. */
  public static JvmMemory of(long pid) throws IOException, InterruptedException {
    // One start of jcmd, which takes longer than a collection, runs all the commands.
    String output = jcmd(pid, "GC.run\nGC.heap_info\n".repeat(COLLECTIONS).strip());
    List<HeapGeneration> readings = HeapGeneration.parse(output);
    if (readings.size() != 2 * COLLECTIONS) {
      throw new IOException("a collection of " + pid + " is missing: " + output);
    }
    long heapBytes = Long.MAX_VALUE;
    for (int i = 0; i < readings.size(); i += 2) {
      long usedBytes = readings.get(i).usedBytes() + readings.get(i + 1).usedBytes();
      heapBytes = Math.min(heapBytes, usedBytes);
    }
    return new JvmMemory(ProcessUsage.residentBytes(pid), heapBytes);
  }

  /** Runs diagnostic commands, one on each line, and returns their output. */
  public static String jcmd(long pid, String command) throws IOException, InterruptedException {
    Path jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd");
    return Command.run(List.of(jcmd.toString(), Long.toString(pid), command), Map.of(), COMMAND)
        .orFail()
        .out();
  }
}
