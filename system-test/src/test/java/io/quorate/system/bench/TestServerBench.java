package io.quorate.system.bench;

import io.quorate.client.Identities;
import io.quorate.client.QuorateClient;
import io.quorate.client.admin.NewTenant;
import io.quorate.system.harness.Await;
import io.quorate.system.harness.Command;
import io.quorate.system.harness.Distribution;
import io.quorate.system.harness.ResultTable;
import io.quorate.system.harness.TestServerProcess;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import picocli.CommandLine;

/** What an application's tests wait for: the start of the test server, and each test's tenant. */
@CommandLine.Command(
    name = "test-server",
    description = "Measure the start of `quorate test-server`, and a test's tenant (2 minutes).")
final class TestServerBench extends Benchmark {
  @CommandLine.Option(
      names = "--starts",
      description = "Servers to start, one after the other (default: ${DEFAULT-VALUE}).")
  int starts = 5;

  @CommandLine.Option(
      names = "--tenants",
      description = "Further tenants on each server (default: ${DEFAULT-VALUE}).")
  int tenants = 50;

  @Override
  void measure() throws Exception {
    recordClasses();
    List<Double> started = new ArrayList<>();
    List<Double> first = new ArrayList<>();
    List<Double> further = new ArrayList<>();
    for (int run = 0; run < starts; run++) {
      long beganNanos = System.nanoTime();
      try (TestServerProcess server = TestServerProcess.start(Map.of())) {
        started.add((System.nanoTime() - beganNanos) / 1e9);
        QuorateClient operator = server.client(server.get("operator_token"));
        first.add(tenantSeconds(server, operator, "first"));
        for (int i = 0; i < tenants; i++) {
          further.add(tenantSeconds(server, operator, "test-" + i));
        }
      }
    }
    ResultTable table = new ResultTable("Step", "Median, s", "Highest, s");
    addRow(table, "Start", started);
    addRow(table, "First tenant, with one put and its deletion", first);
    addRow(table, "Further tenant, with one put and its deletion", further);
    print(table);
  }

  private static void recordClasses() throws Exception {
    Distribution build = Distribution.find();
    Path directory = Path.of(build.environment().get("QUORATE_LIB")).getParent();
    Command.run(
            List.of(
                build.root().resolve("deploy/record-classes").toString(),
                "--test-server",
                directory.toString()),
            build.environment(),
            Await.PATIENCE)
        .orFail();
  }

  private static double tenantSeconds(
      TestServerProcess server, QuorateClient operator, String name) {
    long beganNanos = System.nanoTime();
    operator.admin().createTenant(new NewTenant(name, null, List.of(), null, null, null));
    Identities identities = operator.identities(name);
    identities.createServiceAccount("test", List.of("owner"));
    server
        .client(identities.createApiKey("test", "test", List.of(), "never").apiKey())
        .kv()
        .put("key", new byte[1]);
    operator.admin().deleteTenant(name, "0s");
    return (System.nanoTime() - beganNanos) / 1e9;
  }

  private static void addRow(ResultTable table, String step, List<Double> seconds) {
    List<Double> sorted = seconds.stream().sorted().toList();
    if (!sorted.isEmpty()) {
      table.add(
          step,
          ResultTable.cell("%.2f", sorted.get(sorted.size() / 2)),
          ResultTable.cell("%.2f", sorted.get(sorted.size() - 1)));
    }
  }
}
