package io.quorate.system.workload;

import static io.quorate.system.harness.Await.PATIENCE;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.cli.bench.http1.Http1Protocol;
import io.quorate.cli.bench.load.LoadGenerator;
import io.quorate.cli.bench.load.LoadPlan;
import io.quorate.cli.bench.load.LoadResult;
import io.quorate.cli.bench.load.Protocol;
import io.quorate.cli.bench.target.QuorateHttp;
import io.quorate.cli.bench.wire.Server;
import io.quorate.cli.bench.workload.Mix;
import io.quorate.cli.bench.workload.Workload;
import io.quorate.system.harness.Await;
import io.quorate.system.harness.DevCluster;
import io.quorate.system.harness.http.HttpConnection;
import io.quorate.system.harness.http.Json;
import io.quorate.system.harness.http.Response;
import io.quorate.system.harness.http.Session;
import io.quorate.system.harness.http.Targets;
import java.io.IOException;
import java.net.URI;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;

/**
 * What one tenant puts on a gateway.
 *
 * @param authorization the header's value
 */
public record TenantLoad(String authorization) {
  /** Few keys, so that nobody's latency depends on how many there are already. */
  private static final int KEYS = 1_000;

  public static final Workload PUTS = LoadSpec.workload(Mix.PUTS, KEYS, LoadSpec.VALUE_BYTES);
  public static final Workload PUTS_AND_GETS =
      LoadSpec.workload(new Mix(50, 50, 0, 0), KEYS, LoadSpec.VALUE_BYTES);

  private static final String PASSWORD = "a long enough password";
  private static final int TIMEOUT_MS = 10_000;
  private static final byte[] NONE = {};

  /** Each waits for a load. */
  private static final Executor THREADS = task -> new Thread(task, "tenant-load").start();

  public static TenantLoad ofDefault(DevCluster cluster) throws IOException {
    return new TenantLoad(cluster.session().authorization());
  }

  /** Makes a tenant; returns when it is served. */
  public static TenantLoad create(DevCluster cluster, String name, String rates)
      throws IOException, InterruptedException {
    var body = Json.object().put("name", name);
    body.putObject("owner").put("username", "ann").put("password", PASSWORD);
    JsonNode limits = Json.parse(rates);
    Response made =
        cluster.admin().send("POST", "/admin/v1/tenants", body.set("rates", limits).toString());
    if (made.status() != 201) {
      throw new IOException("no tenant " + name + ": " + made);
    }
    Session owner = new Session(cluster.url(), name, "ann", PASSWORD);
    Await.until(
        "tenant " + name + " is served",
        PATIENCE,
        () -> {
          try (HttpConnection connection = new HttpConnection(cluster.url(), TIMEOUT_MS)) {
            Response answer =
                connection.send(
                    "GET", Targets.kv("ready"), NONE, "Authorization", owner.authorization());
            return answer.status() == 404 ? Optional.empty() : Optional.of(answer.toString());
          }
        });
    return new TenantLoad(owner.authorization());
  }

  /** Puts a load on a gateway; returns when it is over. */
  public LoadResult run(URI gateway, LoadPlan plan) throws IOException, InterruptedException {
    return LoadGenerator.run(plan, at(gateway, plan.workload()));
  }

  /** The same beside others. */
  public CompletableFuture<LoadResult> start(URI gateway, LoadPlan plan) {
    return CompletableFuture.supplyAsync(
        () -> {
          try {
            return run(gateway, plan);
          } catch (IOException | InterruptedException e) {
            throw new CompletionException(e);
          }
        },
        THREADS);
  }

  private Protocol at(URI gateway, Workload workload) {
    return new Http1Protocol(
        Server.http1(gateway),
        () ->
            new QuorateHttp(
                workload, workload.values(), gateway.getAuthority(), this::authorization));
  }
}
