package io.quorate.system.fault.transaction;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.client.admin.MemberRequests.AddMember;
import io.quorate.system.harness.Await;
import io.quorate.system.harness.Cli;
import io.quorate.system.harness.DevCluster;
import io.quorate.system.harness.KvApi;
import io.quorate.system.harness.http.Response;
import io.quorate.system.harness.http.Session;
import io.quorate.system.harness.http.Targets;
import io.quorate.system.move.Moves;
import io.quorate.system.workload.RegisterLoad.SignedInGateway;
import io.quorate.system.workload.transaction.Bank;
import io.quorate.testreport.LongTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * A tenant's keys stay locked while its home group has no quorum. Another tenant in the same groups
 * is served meanwhile. Only the home group g1 has a fourth voter, so only it needs n3 or n4.
 */
@LongTest
final class LockedTenantIT {
  private static final int WAITERS = 32;
  private static final String PASSWORD = "a long enough password";

  @AutoClose private DevCluster cluster;
  @AutoClose private Moves moves;

  @AutoClose("shutdownNow")
  private final ExecutorService threads = Executors.newCachedThreadPool();

  private List<SignedInGateway> endpoints;
  private Session other;

  @BeforeEach
  void start() throws Exception {
    cluster =
        DevCluster.start(
            "locked-tenant",
            new DevCluster.Options(3, Map.of("QUORATE_LIMITS_REQUEST_TIMEOUT_MS", "8000"))
                .forBusyMachine());
    cluster.admin().disableAutopilot();
    cluster.grow(4);
    moves = new Moves(cluster.client("system"));
    moves.awaitOk(moves.staff().admin().call(new AddMember("g1", "n4", false, false, null)).job());
    Path password = Files.writeString(cluster.data().resolve("owner.password"), PASSWORD);
    new Cli(cluster, cluster.signIn("system"))
        .runInProcess(
            "tenant", "create", "other", "--owner", "ann", "--password-file", password.toString())
        .orFail();
    moves.move("other", "g3", "0-7");
    moves.move("other", "g2", "8-15");
    moves.move("default", "g1", "0-7");
    moves.move("default", "g2", "8-15");
    cluster.admin().makeLeaderOfAllGroups("n1");
    endpoints = List.of(new SignedInGateway(cluster.url(), cluster.session()));
    other = new Session(cluster.url(), "other", "ann", PASSWORD);
    TransactionCalls.transact(endpoints, Bank.opening());
    TransactionCalls.transact(List.of(new SignedInGateway(cluster.url(), other)), Bank.opening());
  }

  private static String accountInShards(int first, int last) {
    return IntStream.iterate(0, i -> i + 1)
        .mapToObj(Bank::account)
        .filter(key -> ShardMoves.shardOf(key) >= first && ShardMoves.shardOf(key) <= last)
        .findFirst()
        .orElseThrow();
  }

  @Test
  void anotherTenantIsServedWhileKeysAreLocked() throws Exception {
    String from = accountInShards(0, 7);
    String locked = accountInShards(8, 15);
    cluster.node("n3").suspend();
    cluster.node("n4").suspend();
    // The leader of g1 prepares this at g2 before it notices that it has lost its quorum.
    Future<JsonNode> transfer =
        threads.submit(() -> TransactionCalls.transact(endpoints, Bank.transfer(from, locked, 7)));
    Await.until(
        "the key is locked",
        () -> send("GET", locked),
        response -> response.text().contains("key_locked"));

    List<Future<Response>> waiters = new ArrayList<>();
    for (int i = 0; i < WAITERS; i++) {
      String method = i % 2 == 0 ? "GET" : "PUT";
      waiters.add(threads.submit(() -> send(method, locked)));
    }
    int served = 0;
    try (KvApi kv = new KvApi(cluster.url(), other)) {
      for (; waiters.stream().noneMatch(Future::isDone); served++) {
        String back =
            Bank.transfer(served % 2 == 0 ? from : locked, served % 2 == 0 ? locked : from, 1)
                .toString();
        assertThat(
                kv.postJson("/v1/txn", back).expect(200).json().required("succeeded").asBoolean())
            .isTrue();
        kv.put(locked + "/note", "served");
        kv.send("DELETE", Targets.kv(locked + "/note"), new byte[0]).expect(204);
        Bank.requireWhole("the other tenant", kv.scan(Bank.PREFIX));
      }
    }
    // A request that waited with them would have ended the loop.
    assertThat(served).as("rounds of requests during one wait for the lock").isGreaterThan(3);
    for (Future<Response> waiter : waiters) {
      assertThat(waiter.get().expect(503).json().required("code").asText()).isEqualTo("key_locked");
    }

    cluster.node("n3").resume();
    cluster.node("n4").resume();
    assertThat(transfer.get().required("succeeded").asBoolean()).isTrue();
    assertThat(send("GET", locked).text()).isEqualTo("1007");
    assertThat(send("GET", from).text()).isEqualTo("993");
  }

  private Response send(String method, String key) throws IOException {
    try (KvApi kv = new KvApi(cluster.url(), cluster.session())) {
      return kv.send(method, Targets.kv(key), (method.equals("PUT") ? "0" : "").getBytes(UTF_8));
    }
  }
}
