package io.quorate.system.bench;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.management.ManagementFactory;
import java.util.List;
import javax.management.ObjectName;
import org.junit.jupiter.api.Test;

final class HeapGenerationTest {
  /** The format changes between releases of the JDK, so this reads the JVM that runs the test. */
  @Test
  void theGenerationsOfThisJvmSpanItsHeap() throws Exception {
    ObjectName commands = new ObjectName("com.sun.management:type=DiagnosticCommand");
    Object heapInfo =
        ManagementFactory.getPlatformMBeanServer().invoke(commands, "gcHeapInfo", null, null);

    List<HeapGeneration> heap = HeapGeneration.parse(heapInfo.toString());

    assertThat(heap).hasSize(2);
    assertThat(heap.getLast().end() - heap.getFirst().start())
        .isGreaterThanOrEqualTo(Runtime.getRuntime().maxMemory());
    assertThat(heap.getFirst().usedBytes() + heap.getLast().usedBytes()).isPositive();
  }
}
