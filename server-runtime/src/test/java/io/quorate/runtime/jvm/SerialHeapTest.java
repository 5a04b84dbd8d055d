package io.quorate.runtime.jvm;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.net.URISyntaxException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/** Resizes the heap of a second JVM, which has the options of a node. */
final class SerialHeapTest {
  private static final String OPTIONS =
      "-XX:+UseSerialGC -Xmx384m -Xms24m -XX:NewSize=6m -XX:MaxNewSize=64m -XX:NewRatio=5"
          + " -XX:-ShrinkHeapInSteps";

  @Test
  void oneCollectionSwitchesBetweenTheSmallestAndTheFullSize() throws Exception {
    ProcessBuilder java =
        new ProcessBuilder(
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "-cp",
            location(SerialHeap.class) + File.pathSeparator + location(Resizer.class),
            Resizer.class.getName());
    java.environment().put("JAVA_TOOL_OPTIONS", OPTIONS);

    byte[] output = java.redirectErrorStream(true).start().getInputStream().readAllBytes();

    assertThat(new String(output, UTF_8).lines())
        .endsWith("started: full", "shrunk: small", "collected: full", "grown: full");
  }

  private static Path location(Class<?> type) throws URISyntaxException {
    return Path.of(type.getProtectionDomain().getCodeSource().getLocation().toURI());
  }

  static final class Resizer {
    /** Stands for the objects of a running server. */
    static byte[] live = {};

    private Resizer() {}

    public static void main(String[] arguments) {
      SerialHeap heap = SerialHeap.find().orElseThrow();
      heap.grow();
      print("started", heap);
      live = new byte[8 << 20];
      heap.shrink();
      print("shrunk", heap);
      System.gc();
      print("collected", heap);
      heap.shrink();
      heap.grow();
      print("grown", heap);
    }

    private static void print(String step, SerialHeap heap) {
      long mib = Runtime.getRuntime().totalMemory() >> 20;
      boolean isSmall = heap.isShrunk() && mib < 48;
      boolean isFull = !heap.isShrunk() && mib > 370;
      System.out.println(step + ": " + (isSmall ? "small" : isFull ? "full" : mib + " MiB"));
    }
  }
}
