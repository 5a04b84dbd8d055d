package io.quorate.system.bench;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

final class HeapGenerationTest {
  /** The format changes between releases of the JDK, so this reads the JVM that runs the test. */
  @Test
  void theGenerationsOfThisJvmSpanItsHeap() throws Exception {
    List<HeapGeneration> heap =
        HeapGeneration.parse(JvmMemory.jcmd(ProcessHandle.current().pid(), "GC.heap_info"));

    assertThat(heap).hasSize(2);
    assertThat(heap.getLast().end() - heap.getFirst().start())
        .isGreaterThanOrEqualTo(Runtime.getRuntime().maxMemory());
    assertThat(heap.getFirst().usedBytes() + heap.getLast().usedBytes()).isPositive();
  }
}
