package io.quorate.system.fault.link;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.protobuf.ByteString;
import io.quorate.cli.certs.CertificateAuthority;
import io.quorate.cli.dev.ClusterFiles;
import io.quorate.model.certs.CertificateKind;
import io.quorate.model.certs.Signer;
import io.quorate.proto.grpc.PublicMethods;
import io.quorate.storage.node.NodeCalls;
import io.quorate.system.harness.AdminApi;
import io.quorate.system.harness.Await;
import io.quorate.system.harness.Cli;
import io.quorate.system.harness.Command;
import io.quorate.system.harness.http.Response;
import io.quorate.system.harness.http.Session;
import io.quorate.system.harness.net.FaultTools;
import io.quorate.system.harness.net.Link;
import io.quorate.system.harness.net.Network;
import io.quorate.system.harness.net.NetworkedCluster;
import io.quorate.testreport.LongTest;
import io.quorate.v1.GetRequest;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Five nodes and two gateways with the default lease on the catalog. The partition is the worst
 * one: it leaves {@code gw2} with the quorum of the data group, and with the leader of {@code meta}
 * but not its quorum. Only {@code gw2} has TLS and an etcd port.
 */
@LongTest
final class RevokedRightsIT {
  private static final Duration LIMIT = Duration.ofSeconds(70);
  private static final Duration PATIENCE = Duration.ofSeconds(50);
  private static final Duration DAY = Duration.ofDays(1);
  private static final String PASSWORD = "a long enough password";
  private static final String UNCONFIRMED = "Quorate-Unconfirmed-Servers";
  private static final String AUTHORIZATION = "Authorization";
  private static final String AGE = "quorate_catalog_age_seconds";

  @TempDir private Path directory;
  @AutoClose private NetworkedCluster cluster;
  @AutoClose private TlsClient client;
  @AutoClose private final NodeCalls nodes = new NodeCalls("", Optional.empty());
  private AdminApi staff;
  private String keyId;
  private String owner;

  /** Authorization headers, by the kind of credential that the test revokes. */
  private final Map<String, String> bearers = new TreeMap<>();

  @BeforeEach
  void start() throws Exception {
    FaultTools.require();
    cluster =
        NetworkedCluster.start(
            "revoked-rights",
            new NetworkedCluster.Options(5, 2, 1, Map.of(), Map.of(), "").withFastStart());
    CertificateAuthority authority = new CertificateAuthority(directory);
    authority.create();
    Path served =
        authority.issue(
            CertificateKind.GATEWAY,
            "gw2",
            List.of(),
            List.of(cluster.network().address("gw2")),
            DAY);
    // The gateways share their file, and gw1 has read it.
    cluster.process("gw2").terminate();
    Files.writeString(
        new ClusterFiles(cluster.data()).config("gateway"),
        "\ntls: {certificate: %s, private_key: %s}\netcd: {listen: '0.0.0.0:2379'}\n"
            .formatted(served, authority.privateKey("gw2")),
        StandardOpenOption.APPEND);
    cluster.process("gw2").restart();
    var _ = authority.issue(CertificateKind.CLIENT, "certified", List.of(), List.of(), DAY);
    client = TlsClient.of(authority, "certified");

    staff = cluster.admin("gw1");
    staff.disableAutopilot();
    staff
        .send("POST", "/admin/v1/tenants", "{\"name\":\"app\",\"shards\":1,\"etcd\":true}")
        .expect(201);
    String pem = Files.readString(authority.certificateFile()).replace("\n", "\\n");
    change("PUT", "etcd/client-cas", "{\"pem\":\"%s\"}".formatted(pem)).expect(200);
    owner = signInNew("keyed");
    JsonNode key =
        change("POST", "api-keys", "{\"username\":\"keyed\",\"name\":\"k\"}").expect(201).json();
    keyId = key.required("id").asText();
    bearers.put("key", "Bearer " + key.required("api_key").asText());
    bearers.put("user", signInNew("user"));
    bearers.put("session", signInNew("session"));
    var _ = signInNew("certified");
  }

  @Test
  void noPartitionOutlastsARevocationAndNoLostNodeStopsAClient() throws Exception {
    List<String> data = voters("g1");
    assertThat(voters("meta")).hasSize(5);
    assertThat(data).hasSize(3);
    String leader = data.get(0);
    String other = data.get(1);
    staff.makeLeader("meta", leader);
    staff.makeLeader("g1", leader);
    awaitServed(leader);
    HttpResponse<Stream<String>> watch =
        client
            .http()
            .send(
                TlsClient.request(
                    "GET", far(8080, "/v1/watch?prefix=k"), "", AUTHORIZATION, bearers.get("key")),
                HttpResponse.BodyHandlers.ofLines());
    assertThat(watch.statusCode()).isEqualTo(200);
    CompletableFuture<List<String>> watched =
        CompletableFuture.supplyAsync(() -> watch.body().toList(), Thread::startVirtualThread);

    Set<Link> cut = around(List.of(leader, other, "gw2"));
    cluster.network().drop(cut, 100);
    long cutAtNanos = System.nanoTime();
    Response revoked =
        Await.until(
            "meta has a new leader",
            PATIENCE,
            () -> change("DELETE", "api-keys/" + keyId, ""),
            response -> response.status() == 204 || response.status() == 404);
    Response disabled = change("PATCH", "users/user", "{\"disabled\":true}").expect(200);
    change("DELETE", "users/certified", "").expect(204);
    assertThat(disabled.header(UNCONFIRMED).orElseThrow())
        .as("after " + revoked)
        .contains("node " + leader, "node " + other);
    assertThat(served(leader))
        .as("within the lease")
        .containsOnly(
            Map.entry("key", true),
            Map.entry("user", true),
            Map.entry("session", true),
            Map.entry("certificate", true),
            Map.entry("direct", true));
    CompletableFuture<Command.Ended> command =
        cli("session", "revoke", "session", "--tenant", "app");

    Duration left = LIMIT.minusNanos(System.nanoTime() - cutAtNanos);
    Await.until(
        "all credentials end",
        left,
        () -> served(leader),
        now -> !now.containsValue(true) || command.isDone());
    assertThat(served(leader)).doesNotContainValue(true);
    assertThat(client.status("GET", far(8080, "/readyz"), "")).isEqualTo(503);
    assertThat(String.join("\n", watched.get(PATIENCE.toSeconds(), TimeUnit.SECONDS)))
        .contains("unavailable");
    assertThat(command.get(PATIENCE.toSeconds(), TimeUnit.SECONDS).orFail().err())
        .contains("node " + leader, "stopped serving");

    cluster.network().pass(cut);
    Await.until("gw2 serves again", PATIENCE, () -> writes(owner), Boolean::booleanValue);
    Await.until(
        "all servers confirm",
        PATIENCE,
        () -> change("PATCH", "users/user", "{\"disabled\":true}").header(UNCONFIRMED),
        Optional.of("none")::equals);
    var _ = signInNew("certified");
    assertThat(served(staff.group("g1").leader())).doesNotContainValue(true);
    Await.until(
        "the new user rejects the old certificate",
        PATIENCE,
        this::putByCertificate,
        status -> status == 401);
    String from =
        change("GET", "users/certified", "").json().required("certificates_from").asText();
    CertificateAuthority authority = new CertificateAuthority(directory);
    var _ =
        authority.issue(
            CertificateKind.CLIENT,
            "certified",
            List.of(),
            List.of(),
            Signer.fromNow(DAY).notBefore(Instant.parse(from)));
    client.close();
    client = TlsClient.of(authority, "certified");
    assertThat(putByCertificate()).isEqualTo(200);

    for (String node : cluster.nodeIds()) {
      theOthersServeWithout(node);
    }
  }

  /** A lease that is renewed during the loss shows that the loss can last. */
  private void theOthersServeWithout(String lost) throws Exception {
    Set<Link> cut = around(List.of(lost));
    cluster.network().drop(cut, 100);
    long cutAtNanos = System.nanoTime();
    for (String server : servers().filter(server -> !server.equals(lost)).toList()) {
      Await.until(
          server + " renews its lease without " + lost,
          PATIENCE,
          () -> (System.nanoTime() - cutAtNanos) / 1e9 - ageSeconds(server),
          sinceCut -> sinceCut > 0);
    }
    Await.until("gw2 serves without " + lost, PATIENCE, () -> writes(owner), Boolean::booleanValue);
    Await.until(
        "gw1 serves without " + lost,
        PATIENCE,
        () -> client.status("PUT", cluster.url("gw1") + "/v1/kv/k", "v", AUTHORIZATION, owner),
        status -> status < 300);
    cluster.network().pass(cut);
    Await.until(
        "the cluster is healthy",
        PATIENCE,
        staff::findings,
        findings -> findings.stream().noneMatch(found -> found.severity().equals("error")));
  }

  private void awaitServed(String leader) throws InterruptedException {
    Await.until("all credentials work", () -> served(leader), now -> !now.containsValue(false));
  }

  /** Whether each credential reads or writes, at {@code gw2} or directly at a node. */
  private Map<String, Boolean> served(String node) throws IOException, InterruptedException {
    Map<String, Boolean> served = new TreeMap<>();
    for (Map.Entry<String, String> bearer : bearers.entrySet()) {
      served.put(
          bearer.getKey(),
          writes(bearer.getValue())
              || client.status("GET", far(8080, "/v1/kv/k"), "", AUTHORIZATION, bearer.getValue())
                  == 200);
    }
    served.put("certificate", putByCertificate() == 200);
    served.put("direct", readsAt(node));
    return served;
  }

  private boolean writes(String bearer) throws IOException, InterruptedException {
    return client.status("PUT", far(8080, "/v1/kv/k"), "v", AUTHORIZATION, bearer) < 300;
  }

  private int putByCertificate() throws IOException, InterruptedException {
    return client.status("POST", far(2379, "/v3/kv/put"), "{\"key\":\"aw==\"}");
  }

  private boolean readsAt(String node) {
    try {
      var _ =
          nodes.call(
              cluster.network().address(node) + ":" + NetworkedCluster.NODE_PORT,
              PublicMethods.KV_GET,
              GetRequest.newBuilder().setKey(ByteString.copyFromUtf8("k")).build(),
              Map.of("authorization", bearers.get("user")));
      return true;
    } catch (NodeCalls.Refused refused) {
      return false;
    }
  }

  private double ageSeconds(String server) throws IOException, InterruptedException {
    String line =
        cluster
            .metrics(server)
            .lines()
            .filter(one -> one.startsWith(AGE))
            .findFirst()
            .orElseThrow();
    return Double.parseDouble(line.substring(line.lastIndexOf(' ')));
  }

  private CompletableFuture<Command.Ended> cli(String... arguments) throws IOException {
    String password = Files.readString(cluster.passwordFile()).strip();
    String bearer = new Session(cluster.url("gw1"), "system", "admin", password).authorization();
    Map<String, String> environment =
        Map.of(
            "QUORATE_URL",
            cluster.url("gw1").toString(),
            "QUORATE_TOKEN",
            bearer.substring("Bearer ".length()));
    return CompletableFuture.supplyAsync(
        () -> Cli.runInProcess(environment, new byte[0], List.of(arguments)),
        Thread::startVirtualThread);
  }

  private String signInNew(String user) throws IOException {
    change(
            "POST",
            "users",
            "{\"username\":\"%s\",\"roles\":[\"writer\"],\"password\":\"%s\"}"
                .formatted(user, PASSWORD))
        .expect(201);
    return new Session(cluster.url("gw1"), "app", user, PASSWORD).authorization();
  }

  private Response change(String method, String path, String body) throws IOException {
    return staff.send(method, "/admin/v1/" + path + "?tenant=app", body);
  }

  private List<String> voters(String group) throws IOException {
    return staff.group(group).members().stream().map(AdminApi.Member::nodeId).toList();
  }

  private Set<Link> around(List<String> side) {
    return Network.between(side, servers().filter(server -> !side.contains(server)).toList());
  }

  private Stream<String> servers() {
    return Stream.concat(cluster.nodeIds().stream(), cluster.gatewayIds().stream());
  }

  private String far(int port, String path) {
    return "https://" + cluster.network().address("gw2") + ":" + port + path;
  }
}
