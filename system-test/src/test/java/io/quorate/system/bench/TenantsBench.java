package io.quorate.system.bench;

import static io.quorate.system.harness.ResultTable.cell;

import io.quorate.client.QuorateClient;
import io.quorate.client.admin.DefinitionRequests.PutDefinition;
import io.quorate.client.admin.GrantInfo;
import io.quorate.client.admin.KeyGrant;
import io.quorate.client.admin.StorageQuota;
import io.quorate.client.admin.TenantDefinition;
import io.quorate.client.admin.TenantRequests.CreateTenant;
import io.quorate.client.admin.TenantRequests.DeleteTenant;
import io.quorate.client.admin.UserRequests.CreateApiKey;
import io.quorate.system.bench.profile.LayerProfile;
import io.quorate.system.harness.Await;
import io.quorate.system.harness.Cli;
import io.quorate.system.harness.DevCluster;
import io.quorate.system.harness.ResultTable;
import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import picocli.CommandLine;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * Compares the CPU time of a cluster that has 10 tenants with one that is nearly at its limit. Each
 * tenant has 16 shards, a quota, a role, a user, an API key and a key. Both clusters are restarted
 * after they are filled, so that their code is equally warm, and then take turns.
 */
@CommandLine.Command(
    name = "tenants",
    description = "Compare a cluster of 10 tenants with one of 10,000 (14 minutes).")
final class TenantsBench extends Benchmark {
  private static final int LIMIT = 10_000;
  private static final int FEW = 10;
  private static final int CREATED_PER_TURN = 40;
  private static final int THREADS = 8;

  /** The first half of the turns are the warm-up. */
  private static final int TURNS = 6;

  @Option(names = "--groups", paramLabel = "N", description = "Groups (${DEFAULT-VALUE}).")
  int groups = 4;

  @Mixin final LayerProfile profile = new LayerProfile();

  private final ResultTable table =
      new ResultTable("CPU time of all servers, ms", "10 tenants", "10,000 tenants", "Ratio");

  private interface Load {
    void run(Side side) throws IOException, InterruptedException;
  }

  private record Side(DevCluster cluster, QuorateClient staff, QuorateClient owner)
      implements AutoCloseable {
    Side(DevCluster cluster) {
      this(cluster, cluster.client("system"), cluster.client("default"));
    }

    @Override
    public void close() {
      staff.close();
      owner.close();
    }
  }

  @Override
  Requirements requirements() {
    return Requirements.ofClusters(2);
  }

  @Override
  void measure() throws Exception {
    DevCluster.Options options = new DevCluster.Options(groups, Map.of());
    try (DevCluster large = DevCluster.start("many-tenants", options);
        DevCluster small = DevCluster.start("few-tenants", options)) {
      large.admin().disableAutopilot();
      small.admin().disableAutopilot();
      fill(large, LIMIT - CREATED_PER_TURN);
      fill(small, FEW);
      try (Side few = new Side(small);
          Side many = new Side(large)) {
        List<Side> sides = List.of(few, many);
        compare(
            "A put",
            sides,
            4_000,
            side -> inParallel(0, 4_000, i -> side.owner().kv().put("k" + i % 100, new byte[256])),
            side -> {});
        compare("A sign-in and sign-out", sides, 10, TenantsBench::signIn, side -> {});
        compare(
            "Creating a tenant",
            sides,
            CREATED_PER_TURN,
            TenantsBench::create,
            TenantsBench::purge);
        compare("An idle second", sides, 5, side -> Thread.sleep(5_000), side -> {});
        print(table);
        checkLimit(many);
      }
    }
  }

  private void fill(DevCluster cluster, int tenants) throws IOException, InterruptedException {
    long startNanos = System.nanoTime();
    HttpClient http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    try (QuorateClient staff = cluster.client("system")) {
      inParallel(
          2,
          tenants,
          i -> {
            String name = "team-" + i;
            var role =
                new TenantDefinition.CustomRole(
                    "all", List.of(KeyGrant.of(GrantInfo.ofPrefix(true, true, new byte[0]))));
            var user = new TenantDefinition.User("bot", List.of("all"), true, false);
            staff
                .admin()
                .call(
                    new PutDefinition(
                        name,
                        new TenantDefinition(
                            name,
                            null,
                            null,
                            null,
                            null,
                            new StorageQuota(null, 1_000L, null),
                            null,
                            null,
                            List.of(role),
                            List.of(user)),
                        false,
                        false,
                        null,
                        null));
            String key =
                staff.admin().call(new CreateApiKey("key", "bot", List.of(), null, name)).apiKey();
            HttpRequest put =
                HttpRequest.newBuilder(cluster.url().resolve("/v1/kv/" + name))
                    .header("Authorization", "Bearer " + key)
                    .PUT(HttpRequest.BodyPublishers.ofString(name))
                    .build();
            HttpResponse<String> response =
                http.sendAsync(put, HttpResponse.BodyHandlers.ofString()).join();
            if (response.statusCode() != 201) {
              throw new IllegalStateException("a new tenant's put failed: " + response.body());
            }
            if (i % 1_000 == 0) {
              System.out.println(
                  cell("%,d tenants after %.0f s", i, (System.nanoTime() - startNanos) / 1e9));
            }
          });
    }
    cluster.stop().orFail();
    cluster.startAgain();
    table.note(
        cell(
            "With %,d tenants, the cluster restarted in %.0f s.",
            tenants, cluster.startMillis() / 1e3));
  }

  private void compare(String title, List<Side> sides, int operations, Load load, Load cleanUp)
      throws IOException, InterruptedException {
    double[] ms = new double[sides.size()];
    for (int turn = 0; turn < TURNS; turn++) {
      for (int i = 0; i < sides.size(); i++) {
        Side side = sides.get(i);
        Map<String, Long> pids = QuorateSide.pids(side.cluster());
        CpuMeter meter = new CpuMeter(pids);
        if (turn == TURNS / 2 - 1 && i == 1) {
          profile.run(
              title,
              pids,
              () -> {
                load.run(side);
                return operations;
              },
              done -> done);
        } else {
          load.run(side);
        }
        double each =
            meter.usedMicros().values().stream().mapToLong(Long::longValue).sum()
                / 1e3
                / operations;
        System.out.println(cell("%s, turn %d, cluster %d: %.2f ms", title, turn + 1, i + 1, each));
        ms[i] += turn < TURNS / 2 ? 0 : 2 * each / TURNS;
        cleanUp.run(side);
      }
    }
    table.add(title, cell("%.2f", ms[0]), cell("%.2f", ms[1]), cell("%.2f ×", ms[1] / ms[0]));
  }

  private static void signIn(Side side) {
    for (int i = 0; i < 10; i++) {
      try (QuorateClient client = side.cluster().client("default")) {
        client.auth().logout();
      }
    }
  }

  private static void create(Side side) {
    for (int i = 0; i < CREATED_PER_TURN; i++) {
      create(side, "new-" + i);
    }
  }

  private static void create(Side side, String name) {
    side.staff().admin().call(new CreateTenant(name, null, List.of(), null, null, null, null));
  }

  private static void purge(Side side) throws InterruptedException {
    for (int i = 0; i < CREATED_PER_TURN; i++) {
      side.staff().admin().call(new DeleteTenant("new-" + i, "new-" + i, "0s"));
    }
    for (int i = 0; i < CREATED_PER_TURN; i++) {
      String path = "/admin/v1/tenants/new-" + i;
      Await.untilTrue(
          "the purge", () -> side.cluster().admin().send("GET", path, "").status() == 404);
    }
  }

  private static void checkLimit(Side side) throws IOException {
    create(side);
    Cli cli = new Cli(side.cluster(), side.cluster().signIn("system"));
    String error = cli.runInProcess("tenant", "create", "one-more").err();
    if (!error.contains("limit of " + LIMIT + " tenants")) {
      throw new IllegalStateException("the limit was not enforced: " + error);
    }
    System.out.print("One more tenant: " + error);
    long ms = cli.runInProcess("backup", "create", "--cluster").orFail().millis();
    System.out.println(cell("A backup of the cluster took %.0f s.", ms / 1e3));
  }

  private static void inParallel(int from, int to, IntConsumer task) {
    AtomicInteger next = new AtomicInteger(from);
    Runnable worker =
        () -> {
          try {
            for (int i; (i = next.getAndIncrement()) < to; ) {
              task.accept(i);
            }
          } finally {
            next.set(to);
          }
        };
    CompletableFuture.allOf(
            IntStream.range(0, THREADS)
                .mapToObj(
                    thread -> CompletableFuture.runAsync(worker, work -> new Thread(work).start()))
                .toArray(CompletableFuture<?>[]::new))
        .join();
  }
}
