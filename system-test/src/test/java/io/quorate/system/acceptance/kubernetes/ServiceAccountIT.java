package io.quorate.system.acceptance.kubernetes;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.quorate.client.LiveMap;
import io.quorate.client.Lock;
import io.quorate.client.QuorateClient;
import io.quorate.client.Watch;
import io.quorate.client.WatchRequest;
import io.quorate.system.harness.Await;
import io.quorate.system.harness.BackgroundCommand;
import io.quorate.system.harness.Cli;
import io.quorate.system.harness.Command;
import io.quorate.system.harness.DevCluster;
import io.quorate.system.harness.Distribution;
import io.quorate.testreport.LongTest;
import io.quorate.testreport.ReservedPort;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.yaml.snakeyaml.Yaml;

/**
 * Pods sign in with tokens of a real API server that has Kubernetes' default roles. The pod and its
 * grant are those of docs/operating/KUBERNETES.md, and the gateway's account and settings are the
 * chart's. It takes a quarter of an hour, because it outlasts a service account token.
 */
@LongTest
@EnabledIfSystemProperty(named = ControlPlane.PROGRAMS, matches = ".+")
final class ServiceAccountIT {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final String ISSUER = "https://kubernetes.default.svc.cluster.invalid";
  private static final String USER = "k8s:system:serviceaccount:shop:web";
  private static final Duration TTL = Duration.ofSeconds(45);
  private static final ControlPlane PLANE =
      new ControlPlane(Distribution.find().workDirectory("service-account-plane"));

  private static DevCluster cluster;
  private static URI url;
  private static String guide;
  private static JsonNode web;

  @BeforeAll
  static void start() throws Exception {
    // Nothing serves either URL.
    PLANE.startApiServer(ISSUER, "https://127.0.0.1:" + ReservedPort.next() + "/openid/v1/jwks");
    guide =
        Files.readString(Distribution.find().root().resolve("docs/operating/KUBERNETES.md"))
            .split("## Sign in with a service account", 2)[1];
    web = createPod(PLANE, "shop");
    Map<String, String> settings = chartSettings();
    cluster =
        DevCluster.start(
            "service-account", new DevCluster.Options(1, 1, settings, false).forBusyMachine());
    staff(createIssuer(ISSUER));
    url = cluster.url();
  }

  @AfterAll
  static void stop() throws InterruptedException {
    PLANE.stop();
    Optional.ofNullable(cluster).ifPresent(DevCluster::close);
  }

  @Test
  void theCliSignsInByVariablesOrByALogin() throws Exception {
    ProjectedToken token = mount(web);
    assertThat(cli(environment(token), "whoami").orFail().out())
        .contains(USER + " of tenant default (writer)");

    Map<String, String> home = Map.of("HOME", token.volume().toString());
    cli(home, "login " + url + " --issuer-token-file " + token.file()).orFail();
    token.rotate();
    cli(home, "kv put greeting hello").orFail();
    assertThat(cli(home, "kv history greeting").orFail().out()).contains(USER);
  }

  @Test
  void aTokenForTheApiServerIsRejectedDespiteAGrant() throws Exception {
    ProjectedToken token = mount(web);
    token.write(
        PLANE
            .call("POST", "/api/v1/namespaces/shop/serviceaccounts/web/token", "{}")
            .at("/status/token")
            .asText());
    assertThat(cli(environment(token), "whoami").err())
        .contains("aud [\"" + ISSUER, "was rejected");
  }

  @Test
  void aNamespaceIsGrantedAndAnAccountIsDisabled() throws Exception {
    QuorateClient client = client(url, mount(createPod(PLANE, "search")));
    assertThatThrownBy(client.auth()::whoami).hasMessageContaining("was rejected");

    staff("issuer update k8s --add-grant kubernetes.io.namespace=search:default:reader");
    assertThat(Await.value("a sign-in", Await.PATIENCE, client.auth()::whoami).roles())
        .containsExactly("reader");

    staff("user disable k8s:system:serviceaccount:search:web --tenant default");
    Await.until(
        "a rejection",
        () -> catchThrowable(client.auth()::whoami) + "",
        error -> error.contains("disabled"));
  }

  @Test
  void aSecondClusterNeedsKeysThatAnybodyCanRead() throws Exception {
    ControlPlane other = new ControlPlane(PLANE.directory().resolve("other"));
    try {
      other.startApiServer(other.url(), other.url() + "/openid/v1/jwks");
      Map<String, String> settings =
          Map.of(
              "QUORATE_AUTH_ISSUER_HOSTS",
              "127.0.0.1:" + other.port(),
              "QUORATE_AUTH_ISSUER_PRIVATE_ADDRESSES",
              "true",
              "QUORATE_AUTH_ISSUER_CA",
              other.certificate().toString());
      staff(createIssuer(other.url()).replace("k8s", "other"));
      var token =
          new ProjectedToken(other, createPod(other, "shop"), other.directory().resolve("volume"));
      token.rotate();
      QuorateClient client = client(cluster.startGateway(settings).url(), token);
      assertThatThrownBy(client.auth()::whoami).hasMessageContaining("can't be fetched");

      other.call(
          "POST",
          "/apis/rbac.authorization.k8s.io/v1/clusterrolebindings",
          """
          {"metadata": {"name": "public-keys"},
           "roleRef": {"kind": "ClusterRole", "name": "system:service-account-issuer-discovery"},
           "subjects": [{"kind": "Group", "name": "system:unauthenticated"}]}\
          """);
      assertThat(Await.value("a sign-in", Await.PATIENCE, client.auth()::whoami).subject())
          .isEqualTo("other:system:serviceaccount:shop:web");
    } finally {
      other.stop();
    }
  }

  /** One token is rotated after eight minutes, as a kubelet does, and one after its expiry. */
  @Test
  void watchesMapsAndLocksOutlastTheirTokens() throws Exception {
    ProjectedToken timely = mount(web);
    ProjectedToken late = mount(web);
    Instant rotation = Instant.now().plusSeconds(480);
    QuorateClient client = client(url, timely);
    QuorateClient starved = client(url, late);
    WatchRequest keys = WatchRequest.prefix("n/".getBytes(UTF_8));
    try (Watch watch = client.kv().watch(keys);
        Watch starvedWatch = starved.kv().watch(keys);
        LiveMap map = client.kv().liveMap("n/");
        LiveMap starvedMap = starved.kv().liveMap("n/");
        BackgroundCommand holder = background(timely, "lock cli --ttl 45s -- sleep 3600");
        BackgroundCommand pull =
            background(late, "kv pull pulled --prefix n/ --watch --allow-empty")) {
      CompletableFuture<Lock> waiter;
      int count = 0;
      try (Lock lock = client.locks().lock("java", TTL)) {
        waiter =
            CompletableFuture.supplyAsync(
                () -> client.locks().lock("java", TTL), Thread.ofPlatform().daemon()::start);
        count = writeUntil(client, count, rotation);
        timely.rotate();
        count = writeUntil(client, count, rotation.plusSeconds(120).plus(TTL));
        assertThat(lock.isLost()).isFalse();
        assertThat(waiter).isNotDone();
      }
      assertThat(waiter).succeedsWithin(Await.PATIENCE);
      waiter.join().close();
      assertThat(holder.process().isAlive()).as(holder.output()).isTrue();
      assertThat(client.locks().queue("cli")).hasSize(1);
      assertThatThrownBy(starved.auth()::whoami).hasMessageContaining("expired at");
      assertThat(starvedMap.snapshot()).hasSizeLessThan(count);

      late.rotate();
      assertHasAll(watch, map, count);
      assertHasAll(starvedWatch, starvedMap, count);
      assertThat(pull.process().isAlive()).as(pull.output()).isTrue();
      Path last = late.volume().resolve("pulled/" + (count - 1));
      Await.untilTrue("the last key is pulled", () -> Files.exists(last));
    }
  }

  /** Writes a numbered key every two seconds, and returns the next number. */
  private static int writeUntil(QuorateClient client, int first, Instant end)
      throws InterruptedException {
    int next = first;
    for (; Instant.now().isBefore(end); next++) {
      client.kv().put("n/" + next, new byte[1]);
      Thread.sleep(2_000);
    }
    return next;
  }

  private static void assertHasAll(Watch watch, LiveMap map, int count)
      throws InterruptedException {
    for (int i = 0; i < count; i++) {
      assertThat(watch.next(Await.PATIENCE).orElseThrow().changes())
          .map(change -> new String(change.key(), UTF_8))
          .containsExactly("n/" + i);
    }
    Await.until("the map has all keys", () -> map.snapshot().size(), size -> size == count);
  }

  /** Creates the chart's gateway pod, and returns its settings for a process on this machine. */
  private static Map<String, String> chartSettings() throws Exception {
    Chart chart = Chart.render(Map.of("gateways.kubernetesIssuer", ISSUER));
    String name = "quorate-gateway";
    create(PLANE, "default", "serviceaccounts", chart.object("ServiceAccount", name));
    JsonNode spec = JSON.valueToTree(chart.object("Deployment", name)).at("/spec/template/spec");
    Path volume =
        mount(
                create(
                    PLANE,
                    "default",
                    "pods",
                    Map.of("metadata", Map.of("name", name), "spec", spec)))
            .volume();
    Files.copy(PLANE.certificate(), volume.resolve("ca.crt"));
    String file =
        JSON.valueToTree(chart.object("ConfigMap", name)).at("/data/gateway.yaml").asText();
    JsonNode settings =
        yaml(file.replace("/etc/quorate-kubernetes", volume.toString())).at("/auth/kubernetes");
    return Map.of(
        "QUORATE_AUTH_ACCESS_TOKEN_MS",
        "20000",
        "QUORATE_AUTH_KUBERNETES_ISSUER",
        settings.path("issuer").asText(),
        "QUORATE_AUTH_KUBERNETES_API_SERVER",
        "127.0.0.1:" + PLANE.port(),
        "QUORATE_AUTH_KUBERNETES_CA",
        settings.path("ca").asText(),
        "QUORATE_AUTH_KUBERNETES_TOKEN_FILE",
        settings.path("token_file").asText());
  }

  private static JsonNode createPod(ControlPlane plane, String namespace) throws Exception {
    plane.call("POST", "/api/v1/namespaces", "{\"metadata\":{\"name\":\"" + namespace + "\"}}");
    create(plane, namespace, "serviceaccounts", yaml("metadata: {name: web}"));
    return create(
        plane, namespace, "pods", yaml(quote("```yaml", "```").replace("shop", namespace)));
  }

  private static JsonNode create(ControlPlane plane, String namespace, String kind, Object object)
      throws Exception {
    String path = "/api/v1/namespaces/%s/%s?fieldValidation=Strict".formatted(namespace, kind);
    return plane.call("POST", path, JSON.writeValueAsString(object));
  }

  private static ProjectedToken mount(JsonNode pod) throws Exception {
    var token =
        new ProjectedToken(PLANE, pod, Files.createTempDirectory(PLANE.directory(), "volume"));
    token.rotate();
    return token;
  }

  /** The pod's variables, for a gateway without TLS. */
  private static Map<String, String> environment(ProjectedToken token) {
    Map<String, String> variables = new HashMap<>(cluster.distribution().environment());
    for (JsonNode variable : token.pod().findValue("env")) {
      variables.put(
          variable.path("name").asText(),
          variable
              .path("value")
              .asText()
              .replace(token.pod().findValue("mountPath").asText(), token.volume().toString()));
    }
    variables.remove("QUORATE_CA");
    variables.put("QUORATE_URL", url.toString());
    return variables;
  }

  private static QuorateClient client(URI gateway, ProjectedToken token) {
    return QuorateClient.builder(gateway)
        .issuerTokenFile(token.file(), "default")
        .timeout(Duration.ofMinutes(1))
        .build();
  }

  private static BackgroundCommand background(ProjectedToken token, String line) throws Exception {
    return BackgroundCommand.start(
        token.volume(), environment(token), cluster.distribution().command(line.split(" ")));
  }

  private static Command.Ended cli(Map<String, String> environment, String line) {
    return Cli.runInProcess(environment, new byte[0], List.of(line.split(" ")));
  }

  private static void staff(String line) throws Exception {
    new Cli(cluster, cluster.signIn("system")).runInProcess(line.split(" ")).orFail();
  }

  private static String createIssuer(String issuer) {
    return "issuer create " + quote("quorate issuer create ", "\n").replace("\"$ISSUER\"", issuer);
  }

  private static String quote(String after, String before) {
    return guide.split(after, 2)[1].split(before, 2)[0];
  }

  private static JsonNode yaml(String text) {
    return JSON.valueToTree(new Yaml().load(text));
  }
}
