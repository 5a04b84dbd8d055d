package io.quorate.system.acceptance.access;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.cli.certs.CertificateAuthority;
import io.quorate.system.harness.Cli;
import io.quorate.system.harness.DevCluster;
import io.quorate.system.harness.SharedCluster;
import io.quorate.system.harness.http.HttpConnection;
import io.quorate.system.harness.http.Response;
import io.quorate.system.harness.http.Session;
import io.quorate.testreport.SlowTest;
import io.quorate.testreport.Suite;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** No change of rights is lost or undone by a concurrent one. */
final class ConcurrentRightsIT {
  private static final String TENANT = "concurrent-rights";
  private static final String PASSWORD = "a long secret phrase";
  private static final List<String> NAMES = List.of("a", "b", "c", "d");

  @TempDir static Path directory;
  private static DevCluster cluster;
  private static Cli staff;
  private static Session owner;

  private interface Change {
    void make(String name) throws Exception;
  }

  @BeforeAll
  static void start() throws Exception {
    cluster = SharedCluster.get();
    staff = new Cli(cluster, cluster.signIn("system"));
    Path password = Files.writeString(directory.resolve("password"), PASSWORD);
    run("tenant create " + TENANT + " --shards 1 --etcd --owner ann --password-file " + password);
    owner = new Session(cluster.url(), TENANT, "ann", PASSWORD);
  }

  @Test
  void additionsToARoleAllSucceedAndUndoNoRevocation() throws Exception {
    inTenant("role create app --read kept --read revoked");
    together(name -> {
      if (name.equals("a")) {
        etcd("role/revoke", "{'role':'app','key':'%s','range_end':'%s'}", "revoked", "revokee");
      } else {
        inTenant("role update app --add --read " + name);
      }
    });
    assertThat(get("roles/app").findValuesAsText("prefix"))
        .containsExactlyInAnyOrder("kept", "b", "c", "d");
  }

  @Test
  @SlowTest
  @Tag(Suite.ACCESS)
  void grantsByTheEtcdApiAllSucceed() throws Exception {
    inTenant("user create member --service-account --role reader");
    etcd("role/add", "{'name':'shared'}");
    together(name -> etcd("role/grant", "{'name':'shared','perm':{'key':'%s'}}", name));
    assertThat(get("roles/shared").findValuesAsText("start")).hasSameElementsAs(NAMES);

    together(name -> etcd("role/add", "{'name':'" + name + "'}"));
    together(name -> etcd("user/grant", "{'user':'member','role':'" + name + "'}"));
    assertThat(get("users/member").required("roles")).hasSize(NAMES.size() + 1);
    together(name ->
        etcd(
            name.equals("a") ? "role/delete" : "user/revoke",
            name.equals("a") ? "{'role':'a'}" : "{'name':'member','role':'" + name + "'}"));
    assertThat(get("users/member").required("roles")).map(JsonNode::asText).containsOnly("reader");
  }

  @Test
  @SlowTest
  @Tag(Suite.ACCESS)
  void additionsOfClientCasAllSucceedAndUndoNoRevocation() throws Exception {
    for (String name : NAMES) {
      new CertificateAuthority(directory.resolve(name)).create();
    }
    inTenant("etcd trust " + directory.resolve("a/ca.pem"));
    JsonNode stale = get("etcd");
    String revoked = stale.requiredAt("/client_cas/0/fingerprint").asText();
    together(name ->
        inTenant(
            name.equals("a")
                ? "etcd distrust --yes " + revoked
                : "etcd trust --add " + directory.resolve(name + "/ca.pem")));
    assertThat(get("etcd").findValuesAsText("fingerprint")).hasSize(3).doesNotContain(revoked);
    assertThat(ifUnchanged(stale, "PUT", "etcd/client-cas", "{}")).isEqualTo(412);
  }

  @Test
  @SlowTest
  @Tag(Suite.ACCESS)
  void aStaleViewOfARoleChangesNothing() throws Exception {
    String wide = "{'grants':[{'verbs':['read'],'prefix':''}]}";
    inTenant("role create edited --read old");
    JsonNode stale = get("roles/edited");
    inTenant("role update edited --read new");
    assertThat(ifUnchanged(stale, "PUT", "roles/edited", wide)).isEqualTo(412);
    assertThat(ifUnchanged(stale, "DELETE", "roles/edited", "")).isEqualTo(412);

    JsonNode current = get("roles/edited");
    assertThat(current.findValuesAsText("prefix")).containsExactly("new");
    assertThat(ifUnchanged(current, "PUT", "roles/edited", wide)).isEqualTo(200);
    assertThat(ifUnchanged(current, "PUT", "roles/edited", wide)).as("a retry").isEqualTo(200);

    inTenant("role delete edited");
    inTenant("role create edited --read new");
    assertThat(ifUnchanged(current, "PUT", "roles/edited", wide)).as("a namesake").isEqualTo(412);
  }

  @Test
  @SlowTest
  @Tag(Suite.ACCESS)
  void aStaleViewOfAUserChangesNothing() throws Exception {
    String promotion = "{'roles':['writer'],'disabled':false}";
    String definition = "tenants/" + TENANT + "/definition";
    inTenant("user create ada --service-account --role reader");
    JsonNode stale = get("users/ada");
    JsonNode staleTenant = get(definition);
    inTenant("user disable ada");
    assertThat(ifUnchanged(stale, "PATCH", "users/ada", promotion)).isEqualTo(412);
    assertThat(ifUnchanged(stale, "DELETE", "users/ada", "")).isEqualTo(412);
    String plan =
        "{'definition':{'name':'%s','users':[{'name':'ada','service_account':true,'disabled':false}]}}";
    assertThat(ifUnchanged(staleTenant, "PUT", definition, plan.formatted(TENANT))).isEqualTo(412);

    JsonNode current = get("users/ada");
    assertThat(current.required("disabled").asBoolean()).isTrue();
    assertThat(ifUnchanged(current, "PATCH", "users/ada", promotion)).isEqualTo(200);
    assertThat(ifUnchanged(current, "PATCH", "users/ada", promotion)).as("a retry").isEqualTo(200);
    assertThat(ifUnchanged(get("users/ada"), "DELETE", "users/ada", "")).isEqualTo(204);
  }

  /** Makes the change for all names at once. */
  private static void together(Change change) throws Exception {
    CyclicBarrier start = new CyclicBarrier(NAMES.size());
    List<Callable<String>> tasks = new ArrayList<>();
    for (String name : NAMES) {
      tasks.add(() -> {
        start.await();
        change.make(name);
        return name;
      });
    }
    ExecutorService threads = Executors.newFixedThreadPool(NAMES.size());
    try {
      for (Future<String> done : threads.invokeAll(tasks)) {
        done.get();
      }
    } finally {
      threads.shutdownNow();
    }
  }

  private static void inTenant(String command) throws IOException {
    run(command + " --tenant " + TENANT);
  }

  private static void run(String command) throws IOException {
    var _ = staff.runInProcess(command.split(" ")).orFail();
  }

  private static JsonNode get(String path) throws IOException {
    Response response = send(cluster.url(), "GET", "/admin/v1/" + path, "", "Accept", "*/*");
    assertThat(response.status()).as(response.text()).isEqualTo(200);
    return response.json();
  }

  /** Sends a change on the condition of an earlier response's tag, and returns the status. */
  private static int ifUnchanged(JsonNode read, String method, String path, String body)
      throws IOException {
    String tag = read.path("etag").asText("\"none\"");
    return send(cluster.url(), method, "/admin/v1/" + path, body, "If-Match", tag).status();
  }

  /** Calls etcd's JSON gateway, which takes keys in Base64. */
  private static void etcd(String method, String body, String... keys) throws IOException {
    for (String key : keys) {
      body = body.replaceFirst("%s", Base64.getEncoder().encodeToString(key.getBytes(UTF_8)));
    }
    Response response =
        send(cluster.etcdUrl().orElseThrow(), "POST", "/v3/auth/" + method, body, "Accept", "*/*");
    assertThat(response.status()).as(response.text()).isEqualTo(200);
  }

  private static Response send(
      URI server, String method, String target, String body, String header, String value)
      throws IOException {
    try (HttpConnection connection = new HttpConnection(server, 60_000)) {
      return connection.send(
          method,
          target,
          body.replace('\'', '"').getBytes(UTF_8),
          "Authorization",
          owner.authorization(),
          "Content-Type",
          "application/json",
          header,
          value);
    }
  }
}
