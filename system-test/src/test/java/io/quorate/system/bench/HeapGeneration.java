package io.quorate.system.bench;

import java.io.IOException;
import java.util.List;
import java.util.regex.Pattern;

/**
 * A generation of the serial collector's heap.
 *
 * @param start the first of its reserved addresses
 * @param end the address after the last one
 */
public record HeapGeneration(long usedBytes, long start, long end) {
  private static final Pattern LINE =
      Pattern.compile(
          "(?m)^(?:DefNew|Tenured) .*used (\\d+)K"
              + " \\[0x(\\p{XDigit}+), 0x\\p{XDigit}+, 0x(\\p{XDigit}+)\\)");

  /** Returns the young and the old generation for each GC.heap_info in the output of jcmd. */
  public static List<HeapGeneration> parse(String heapInfo) throws IOException {
    List<HeapGeneration> generations =
        LINE.matcher(heapInfo)
            .results()
            .map(line ->
                new HeapGeneration(
                    Long.parseLong(line.group(1)) << 10,
                    Long.parseLong(line.group(2), 16),
                    Long.parseLong(line.group(3), 16)))
            .toList();
    if (generations.isEmpty() || generations.size() % 2 != 0) {
      throw new IOException("the heap does not have two generations: " + heapInfo);
    }
    return generations;
  }

  public boolean contains(long address) {
    return start <= address && address < end;
  }
}
