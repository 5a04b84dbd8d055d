package io.quorate.system.acceptance.start;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.system.harness.Await;
import io.quorate.system.harness.Command;
import io.quorate.system.harness.DevCluster;
import io.quorate.system.harness.ServerProcess;
import io.quorate.testreport.SlowTest;
import io.quorate.testreport.Suite;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** The priorities of a server's compiler threads, as the kernel reports them. */
@EnabledOnOs(OS.LINUX)
@SlowTest
@Tag(Suite.START)
final class CompilerPriorityIT {
  @Test
  void onlyTheOptimizingCompilerHasALowPriority() throws Exception {
    String flags = "-XX:TieredStopAtLevel=4 -XX:CICompilerCount=3";
    Map<String, String> environment =
        Map.of("QUORATE_NODE_OPTS", flags, "QUORATE_GATEWAY_OPTS", flags);
    try (DevCluster cluster =
        DevCluster.start("compiler-priority", new DevCluster.Options(1, 1, environment, false))) {
      for (ServerProcess server : List.of(cluster.node("n1"), cluster.gateway())) {
        int normal = niceValues(server, "java").get(0);
        int low = Math.min(19, normal + 10);
        assertThat(niceValues(server, "C1 Compiler")).as(server.id()).containsExactly(normal);
        assertThat(niceValues(server, "C2 Compiler")).as(server.id()).containsExactly(low, low);
      }
    }
  }

  private static List<Integer> niceValues(ServerProcess server, String threadName)
      throws Exception {
    List<String> ps =
        List.of("ps", "-L", "-o", "ni=", "-o", "comm=", "-p", Long.toString(server.pid()));
    return Command.run(ps, Map.of(), Await.PATIENCE)
        .orFail()
        .out()
        .lines()
        .map(line -> line.strip().split(" +", 2))
        .filter(columns -> columns[1].startsWith(threadName))
        .map(columns -> Integer.valueOf(columns[0]))
        .toList();
  }
}
