package io.quorate.system.fault.retries;

import static io.quorate.system.harness.ResultTable.cell;

import io.quorate.client.admin.TenantRequests.CreateTenant;
import io.quorate.client.admin.UserRequests.CreateUser;
import io.quorate.system.fault.FaultCommand;
import io.quorate.system.harness.DevCluster;
import io.quorate.system.harness.KvApi;
import io.quorate.system.harness.OlderBuild;
import io.quorate.system.harness.ResultTable;
import io.quorate.system.harness.ServerProcess;
import io.quorate.system.harness.http.Session;
import io.quorate.system.move.Moves;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Option;

/**
 * Two tenants of one group increment counters through a {@link DroppingProxy}. The group's leader
 * is killed after a third of the time, and one tenant moves after half of it. Each counter must
 * equal the number of its increments.
 */
@CommandLine.Command(
    name = "retries",
    description =
        "Retry increments minutes late under full load, across a leader's kill and a move (17 minutes).")
public final class LateRetries extends FaultCommand {
  private static final String OTHER_TENANT = "other";
  private static final int CLIENTS = 64;
  private static final long MAX_HEAP_GROWTH_BYTES = 64L << 20;
  private static final int MAX_INDEX_BYTES_PER_ID = 12;
  private static final int SMALL_INDEX_BYTES = 1 << 20;

  /** The first ids must be gone after this time. */
  private static final Duration EXPIRY = Duration.ofMinutes(12);

  @Option(names = "--minutes", paramLabel = "N", description = "Of load (${DEFAULT-VALUE}).")
  int minutes = 10;

  @Option(
      names = "--late",
      paramLabel = "SECONDS",
      description = "The longest delay of a retry (${DEFAULT-VALUE}).")
  int lateSeconds = 300;

  @Option(
      names = "--commit",
      paramLabel = "COMMIT",
      description = "Test this commit, or this directory of jars, instead of the checkout.")
  @Nullable String commit;

  private final List<String> problems = new ArrayList<>();
  private volatile boolean isLoading = true;

  @Override
  protected boolean passes() throws Exception {
    System.out.println("seed " + seed);
    Map<String, String> environment =
        commit == null ? Map.of() : Map.of("QUORATE_LIB", OlderBuild.jars(commit));
    ExecutorService threads = Executors.newCachedThreadPool();
    try (DevCluster cluster = DevCluster.start("retries", new DevCluster.Options(2, environment));
        Moves moves = new Moves(cluster.client("system"));
        DroppingProxy proxy = new DroppingProxy(cluster.url())) {
      List<Session> tenants = createTenants(cluster, moves);
      NodeMemory before = NodeMemory.of(cluster);
      long startNanos = System.nanoTime();
      List<Future<LateClient.Totals>> clients = new ArrayList<>();
      for (int i = 0; i < CLIENTS; i++) {
        Duration late = Duration.ofSeconds(lateSeconds);
        clients.add(
            threads.submit(
                new LateClient(
                    proxy, tenants.get(i % 2), "count/" + i, late, seed + i, () -> isLoading)));
      }
      injectFaults(cluster, moves, startNanos);
      isLoading = false;
      long loadNanos = System.nanoTime() - startNanos;
      NodeMemory loaded = NodeMemory.of(cluster);
      LateClient.Totals totals = judgeCounters(cluster, tenants, clients);
      judgeMemory(before, loaded);
      if (System.nanoTime() - startNanos > EXPIRY.toNanos()
          && NodeMemory.of(cluster).requestIds() >= loaded.requestIds()) {
        problems.add("no request ids have expired");
      }
      cluster.awaitAgreement();
      System.out.println(table(totals, proxy.dropped(), loadNanos, before, loaded).text());
    } finally {
      threads.shutdownNow();
    }
    problems.forEach(System.err::println);
    return problems.isEmpty();
  }

  private static List<Session> createTenants(DevCluster cluster, Moves moves)
      throws InterruptedException {
    var admin = moves.staff().admin();
    admin.call(new CreateTenant(OTHER_TENANT, null, List.of(), null, null, null, null));
    admin.call(new CreateUser("admin", List.of("owner"), cluster.password(), false, OTHER_TENANT));
    moves.move("default", "g1");
    moves.move(OTHER_TENANT, "g1");
    return List.of(cluster.session(), cluster.signIn(OTHER_TENANT));
  }

  private void injectFaults(DevCluster cluster, Moves moves, long startNanos)
      throws IOException, InterruptedException {
    long loadNanos = TimeUnit.MINUTES.toNanos(minutes);
    TimeUnit.NANOSECONDS.sleep(startNanos + loadNanos / 3 - System.nanoTime());
    ServerProcess leader = cluster.node(cluster.admin().group("g1").leader());
    System.out.println("killing the leader " + leader.id());
    leader.kill();
    cluster.awaitServingWithout(leader.id());
    leader.restart();
    cluster.awaitServing();
    TimeUnit.NANOSECONDS.sleep(startNanos + loadNanos / 2 - System.nanoTime());
    long moveNanos = System.nanoTime();
    moves.move("default", "g2");
    System.out.println(cell("moved a tenant in %.0f s", (System.nanoTime() - moveNanos) / 1e9));
    TimeUnit.NANOSECONDS.sleep(startNanos + loadNanos - System.nanoTime());
  }

  private LateClient.Totals judgeCounters(
      DevCluster cluster, List<Session> tenants, List<Future<LateClient.Totals>> clients)
      throws Exception {
    LateClient.Totals all = new LateClient.Totals();
    long surplus = 0;
    long missing = 0;
    for (int i = 0; i < clients.size(); i++) {
      LateClient.Totals totals = clients.get(i).get();
      all.add(totals);
      try (KvApi kv = new KvApi(cluster.url(), tenants.get(i % 2))) {
        String value = kv.send("GET", "/v1/kv/count/" + i, new byte[0]).expect(200).text();
        surplus += Math.max(0, Long.parseLong(value) - totals.increments);
        missing += Math.max(0, totals.increments - Long.parseLong(value));
      }
    }
    requireNone(surplus, "increments have counted twice");
    requireNone(missing, "increments are missing");
    requireNone(all.givenUp, "increments never got a result");
    requireNone(all.changedResponses, "retries got another response than their first attempt");
    return all;
  }

  private void requireNone(long count, String problem) {
    if (count > 0) {
      problems.add(cell("%,d %s", count, problem));
    }
  }

  private void judgeMemory(NodeMemory before, NodeMemory loaded) {
    if (loaded.requestIds() == 0) {
      problems.add("the nodes report no request ids");
    }
    if (loaded.heapBytes() - before.heapBytes() > MAX_HEAP_GROWTH_BYTES) {
      problems.add("a node's heap has grown with the load");
    }
    if (loaded.indexBytes() > SMALL_INDEX_BYTES + MAX_INDEX_BYTES_PER_ID * loaded.requestIds()) {
      problems.add("the index of request ids is too large for its ids");
    }
  }

  private static ResultTable table(
      LateClient.Totals totals,
      long dropped,
      long loadNanos,
      NodeMemory before,
      NodeMemory loaded) {
    ResultTable table = new ResultTable("Measure", "Result");
    table.add(
        "Increments",
        cell("%,d, or %,.0f a second", totals.increments, totals.increments * 1e9 / loadNanos));
    table.add("Responses dropped", cell("%,d", dropped));
    table.add(
        "Retries", cell("%,d, up to %.0f s late", totals.retries, totals.latestRetryNanos / 1e9));
    table.add("Retries that got `outcome_unknown`", cell("%,d", totals.unknownRetries));
    table.add("Attempts that got 429 or 503", cell("%,d", totals.rejections));
    table.add(
        "Request ids of a node",
        cell("%,d in %.1f MB", loaded.requestIds(), loaded.indexBytes() / 1e6));
    table.add(
        "Heap of a node before and after the load",
        cell("%.0f and %.0f MB", before.heapBytes() / 1e6, loaded.heapBytes() / 1e6));
    table.add(
        "Resident memory of a node, with mapped files",
        cell("%.0f and %.0f MB", before.residentBytes() / 1e6, loaded.residentBytes() / 1e6));
    return table;
  }
}
