package io.quorate.system.acceptance.start;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.QuorateClient;
import io.quorate.system.bench.ProcessUsage;
import io.quorate.system.harness.Await;
import io.quorate.system.harness.DevCluster;
import io.quorate.system.harness.Distribution;
import io.quorate.system.harness.MarkedText;
import io.quorate.system.harness.ServerProcess;
import io.quorate.testreport.SlowTest;
import io.quorate.testreport.Suite;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** The resident memory of servers, without the mapped files that a snapshot reads at any time. */
@EnabledOnOs(OS.LINUX)
@SlowTest
@Tag(Suite.START)
final class FootprintIT {
  private static final Pattern VARIABLE = Pattern.compile("(QUORATE_\\w+)=\"?([^\"\n]+)");
  private static final byte[] VALUE = new byte[1_000_000];
  private static final int WRITERS = 4;
  private static final int ROUNDS = 20;

  @Test
  void serversReturnTheirMemoryAfterABurst() throws Exception {
    DevCluster.Options options = new DevCluster.Options(1, 1, Map.of(), false).forBusyMachine();
    try (DevCluster cluster = DevCluster.start("elastic-heap", options);
        QuorateClient client = cluster.client("default")) {
      writeBurst(client);
      Map<ServerProcess, Long> busyMib =
          Map.of(
              cluster.node("n1"), residentMib(cluster.node("n1")),
              cluster.gateway(), residentMib(cluster.gateway()));

      for (Map.Entry<ServerProcess, Long> busy : busyMib.entrySet()) {
        ServerProcess server = busy.getKey();
        Await.untilTrue(
            server.id() + " shrinks its heap",
            () -> Files.readString(server.log()).contains("heap resized reason=idle"));
        assertThat(residentMib(server)).as(server.id()).isLessThan(busy.getValue() - 40);
      }
      writeBurst(client);
    }
  }

  @Test
  void theSmallestConfigurationOfTheManualSurvivesABurstAndACrash() throws Exception {
    Path page = Distribution.find().root().resolve("docs/operating/CAPACITY.md");
    Map<String, String> variables =
        VARIABLE
            .matcher(new MarkedText(page, "smallest").present())
            .results()
            .collect(Collectors.toMap(match -> match.group(1), match -> match.group(2)));
    DevCluster.Options options = new DevCluster.Options(1, 1, variables, false).forBusyMachine();
    try (DevCluster cluster = DevCluster.start("smallest", options);
        QuorateClient client = cluster.client("default")) {
      writeBurst(client);
      assertThat(residentMib(cluster.node("n1")) + residentMib(cluster.gateway())).isLessThan(512);

      cluster.node("n1").kill();
      cluster.startAgain();
      assertThat(client.kv().get("key0").orElseThrow().value()).isEqualTo(VALUE);
    }
  }

  private static void writeBurst(QuorateClient client) {
    for (int round = 0; round < ROUNDS; round++) {
      CompletableFuture.allOf(
              IntStream.range(0, WRITERS)
                  .mapToObj(writer -> client.async().kv().put("key" + writer, VALUE))
                  .toArray(CompletableFuture<?>[]::new))
          .join();
    }
  }

  private static long residentMib(ServerProcess server) throws IOException {
    long mib = ProcessUsage.anonymousBytes(server.pid()) >> 20;
    System.out.println(server.id() + " holds " + mib + " MiB");
    return mib;
  }
}
