package io.quorate.system.acceptance.access;

import io.quorate.gateway.server.Gateway;
import io.quorate.gateway.server.RealGateway;
import io.quorate.internal.v1.CatalogChange;
import io.quorate.internal.v1.EndSessionsRequest;
import io.quorate.internal.v1.IdentityChange;
import io.quorate.internal.v1.JobRecord;
import io.quorate.internal.v1.ListCatalogRequest;
import io.quorate.internal.v1.StartSessionRequest;
import io.quorate.model.catalog.CatalogKeys;
import io.quorate.proto.config.HostPort;
import io.quorate.proto.grpc.PublicMethods;
import io.quorate.proto.rpc.Methods;
import io.quorate.storage.node.TestCluster;
import io.quorate.v1.ScanRequest;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * A complete storage node and gateway in this JVM, with two tenants in the same groups. The node
 * leads all groups, so it serves every request that a gateway serves.
 */
final class TwoTenants implements AutoCloseable {
  static final Tenant DEFAULT = new Tenant(2, "default");
  static final Tenant OTHER = new Tenant(3, "other");
  static final Tenant SYSTEM = new Tenant(1, "system");

  private static final String NODE = "n1";

  private final TestCluster nodes;
  private final Vertx vertx = Vertx.vertx();
  private final Gateway gateway;
  private final TokenForge tokens;
  private final Calls calls;

  /** As the catalog has it. */
  record Tenant(int id, String name) {}

  TwoTenants(Path directory) throws IOException {
    nodes = new TestCluster(directory, "rights", 1, 2);
    nodes.startAll();
    nodes.awaitReady();
    String address = nodes.addressOf(NODE);
    int port = Integer.parseInt(address.substring(address.indexOf(':') + 1));
    List<HostPort> seeds = List.of(new HostPort("127.0.0.1", port));
    gateway = RealGateway.of(vertx, TestCluster.SECRET, TestCluster.MASTER_KEY, seeds);
    await(gateway.start());
    tokens = new TokenForge(nodes.catalog(NODE), endedSession(address));
    calls = new Calls("127.0.0.1:" + gateway.port(), address);
    TestCluster.eventually(
        30_000,
        "gateway",
        () -> {
          if (!gateway.ready()) {
            throw new IOException("it is not ready");
          }
          return true;
        });
    Calls.Answer made =
        calls.http(
            "POST",
            "/admin/v1/tenants",
            tokens.good(SYSTEM, "admin"),
            // Naming the shards spreads them, so both tenants share all groups.
            "{\"name\":\"" + OTHER.name() + "\",\"shards\":16}",
            "Content-Type",
            "application/json");
    if (!made.body().contains("\"tenant_id\":" + OTHER.id() + ",")) {
      throw new IllegalStateException("another tenant than expected: " + made);
    }
    TestCluster.eventually(
        30_000,
        "answer to both tenants",
        () -> {
          for (Tenant tenant : List.of(DEFAULT, OTHER)) {
            Calls.Answer answer =
                calls.http("GET", "/v1/kv?limit=1", tokens.good(tenant, "owner"), "");
            if (answer.status() != 200) {
              throw new IOException(answer.toString());
            }
          }
          return true;
        });
    TestCluster.eventually(
        5_000,
        "refusal of a session that has ended",
        () -> {
          String ended = tokens.ofEndedSession();
          String code =
              calls
                  .grpc(address, PublicMethods.KV_SCAN, ScanRequest.getDefaultInstance(), ended)
                  .code();
          int status = calls.http("GET", "/v1/kv?limit=1", ended, "").status();
          if (status != 401 || !code.equals("unauthenticated")) {
            throw new IOException(status + " " + code);
          }
          return true;
        });
  }

  /** Signs in and out again. The token must be rejected afterwards. */
  private String endedSession(String address) {
    String sessionId = "an-ended-session";
    IdentityChange.Builder change = IdentityChange.newBuilder().setTenant(DEFAULT.name());
    StartSessionRequest start =
        StartSessionRequest.newBuilder()
            .setUsername("admin")
            .setVerifiedHash(TestCluster.PASSWORD_HASH)
            .setSessionId(sessionId)
            .build();
    EndSessionsRequest end =
        EndSessionsRequest.newBuilder().setUsername("admin").setSessionId(sessionId).build();
    for (IdentityChange step :
        List.of(change.setStartSession(start).build(), change.setEndSessions(end).build())) {
      var _ =
          nodes
              .calls()
              .call(
                  address,
                  Methods.CATALOG_CHANGE,
                  CatalogChange.newBuilder().setIdentity(step).build(),
                  Map.of());
    }
    return sessionId;
  }

  JobRecord endedJob(long jobId) throws IOException {
    ListCatalogRequest request =
        ListCatalogRequest.newBuilder().setPrefix(CatalogKeys.endedJob(jobId)).setLimit(1).build();
    return JobRecord.parseFrom(
        nodes
            .calls()
            .call(nodes.addressOf(NODE), Methods.CATALOG_LIST, request, Map.of())
            .getRows(0)
            .getRecord());
  }

  TokenForge tokens() {
    return tokens;
  }

  Calls calls() {
    return calls;
  }

  private static void await(Future<?> future) {
    future.toCompletionStage().toCompletableFuture().orTimeout(30, TimeUnit.SECONDS).join();
  }

  @Override
  public void close() {
    calls.close();
    await(gateway.shutdown());
    await(vertx.close());
    nodes.close();
  }
}
