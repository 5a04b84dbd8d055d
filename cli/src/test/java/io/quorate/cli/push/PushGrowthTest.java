package io.quorate.cli.push;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.quorate.cli.Cli;
import io.quorate.cli.fake.FakeGateway;
import io.quorate.cli.output.Units;
import io.quorate.testreport.SlowTest;
import io.quorate.testreport.Suite;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Counts the requests of a push and the allocations of its thread. It prints the CPU time, but does
 * not judge it.
 */
@SlowTest
@Tag(Suite.CLIENTS)
class PushGrowthTest {
  @TempDir Path home;

  private record Cost(int files, int requests, long allocatedBytes, long cpuMs) {}

  @Test
  void tenTimesTheFilesCostTenTimesAsMuch() throws IOException {
    var _ = push(500);
    Cost small = push(1_000);
    Cost large = push(10_000);
    System.out.println(small + "\n" + large);

    assertThat(large.requests()).isLessThanOrEqualTo(10 * small.requests());
    assertThat(large.allocatedBytes()).isPositive().isLessThan(11 * small.allocatedBytes());
  }

  private Cost push(int count) throws IOException {
    Path files = Files.createDirectory(home.resolve("files" + count));
    try (FakeGateway gateway = new FakeGateway()) {
      for (int i = 0; i < count; i++) {
        String name = i + (i % 2 == 0 ? ".json" : ".yaml");
        String text = "{\n\"name\": \"" + "x".repeat(200) + "\",\n\"port\": 80\n}\n";
        Files.writeString(files.resolve(name), text);
        gateway.store().put("c/" + name, text.replace("80", "81"));
      }
      ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
      long bytes = threads.getCurrentThreadAllocatedBytes();
      long nanos = threads.getCurrentThreadCpuTime();
      Cli.Result result =
          Cli.signedIn(home, gateway)
              .run(
                  "kv",
                  "push",
                  files.toString(),
                  "--prefix=c/",
                  "--prune",
                  "--yes",
                  "--diff",
                  "--online");
      Cost cost =
          new Cost(
              count,
              gateway.requests().size(),
              threads.getCurrentThreadAllocatedBytes() - bytes,
              (threads.getCurrentThreadCpuTime() - nanos) / 1_000_000);
      assertThat(result.out()).startsWith("Applied " + Units.count(count, "change"));
      return cost;
    }
  }
}
