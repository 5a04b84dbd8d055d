package io.quorate.system.bench.fleet;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.api.Test;

final class GatewayMemoryTest {
  @Test
  void nativeMemoryLeavesOutTheHeapTheCompiledCodeAndMappedFiles() throws IOException {
    String heap =
        """
        DefNew     total 5568K, used 99K [0x00000000f0000000, 0x00000000f0600000, 0x00000000f4000000)
        Tenured    total 18432K, used 9000K [0x00000000f4000000, 0x00000000f5200000, 0x0000000100000000)
        """;
    String mappings =
        """
        f0000000-f0600000 rw-p 00000000 00:00 0
        Anonymous:          6000 kB
        f4000000-f5200000 rw-p 00000000 00:00 0
        Anonymous:          9000 kB
        100000000-100100000 rw-p 00000000 00:00 0
        Rss:                   3 kB
        Anonymous:             3 kB
        7f0000000000-7f0000100000 rwxp 00000000 00:00 0
        Anonymous:           700 kB
        7f1000000000-7f1000100000 rw-p 00000000 08:01 12 /lib/libjvm.so
        Rss:                 900 kB
        Anonymous:            40 kB
        ffffffffff600000-ffffffffff601000 r--p 00000000 00:00 0 [vsyscall]
        Anonymous:             0 kB
        """;
    assertThat(GatewayMemory.nativeBytes(heap, mappings)).isEqualTo(43 << 10);
  }
}
