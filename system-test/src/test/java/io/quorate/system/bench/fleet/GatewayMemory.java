package io.quorate.system.bench.fleet;

import io.quorate.system.bench.HeapGeneration;
import io.quorate.system.bench.JvmMemory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;

/**
 * What a gateway holds.
 *
 * @param heapBytes of the objects that a full collection has left
 * @param nativeBytes the resident anonymous memory outside the heap and the compiled code
 */
record GatewayMemory(long heapBytes, long nativeBytes) {
  /** A mapping in smaps: its first address, whether it is executable, and its anonymous KiB. */
  private static final Pattern MAPPING =
      Pattern.compile("(?ms)^(\\p{XDigit}+)-\\p{XDigit}+ ..(.). .*?^Anonymous: +(\\d+) kB");

  /**
   * A compilation takes megabytes, which the JVM frees up to five seconds later and a trim then
   * returns. The least of several readings leaves them out.
   */
  private static final int READINGS = 4;

  private static final int READING_SECONDS = 2;

  static GatewayMemory of(long pid) throws IOException, InterruptedException {
    long heapBytes = JvmMemory.of(pid).heapBytes();
    long leastNativeBytes = Long.MAX_VALUE;
    for (int i = 0; i < READINGS; i++) {
      TimeUnit.SECONDS.sleep(READING_SECONDS);
      String heap = JvmMemory.jcmd(pid, "System.trim_native_heap\nGC.heap_info");
      String mappings = Files.readString(Path.of("/proc", Long.toString(pid), "smaps"));
      leastNativeBytes = Math.min(leastNativeBytes, nativeBytes(heap, mappings));
    }
    return new GatewayMemory(heapBytes, leastNativeBytes);
  }

  static long nativeBytes(String heapInfo, String mappings) throws IOException {
    List<HeapGeneration> generations = HeapGeneration.parse(heapInfo);
    return MAPPING
        .matcher(mappings)
        .results()
        .filter(mapping -> !mapping.group(2).equals("x"))
        .filter(mapping -> !isInHeap(Long.parseUnsignedLong(mapping.group(1), 16), generations))
        .mapToLong(mapping -> Long.parseLong(mapping.group(3)) << 10)
        .sum();
  }

  private static boolean isInHeap(long address, List<HeapGeneration> generations) {
    return generations.stream().anyMatch(generation -> generation.contains(address));
  }
}
