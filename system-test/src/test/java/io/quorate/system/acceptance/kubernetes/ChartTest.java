package io.quorate.system.acceptance.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.gson.Gson;
import com.marcnuri.helm.Helm;
import io.quorate.system.harness.Distribution;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.StreamSupport;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.yaml.snakeyaml.Yaml;

/** The chart renders objects that Kubernetes' API accepts, and rejects harmful values. */
final class ChartTest {
  private static final String REQUIRED = "requiredDuringSchedulingIgnoredDuringExecution";

  /** Their values, by what they are. */
  static Set<Map.Entry<String, Map<String, Object>>> clusters() {
    return Map.<String, Map<String, Object>>of(
            "as it is",
            Map.of(),
            "large, with backups to S3 and an own certificate",
            Map.ofEntries(
                Map.entry("nodes.replicas", 5),
                Map.entry("nodes.rejoin[0]", 1),
                Map.entry("nodes.storage.className", "fast"),
                Map.entry("nodes.config.backup.s3.bucket", "backups"),
                Map.entry("nodes.env[0].name", "AWS_ACCESS_KEY_ID"),
                Map.entry("nodes.env[0].value", "id"),
                Map.entry("nodes.serviceAccount.annotations.role", "backups"),
                Map.entry("nodes.nodeSelector.disk", "local"),
                Map.entry("nodes.tolerations[0].key", "storage"),
                Map.entry("gateways.etcd.enabled", true),
                Map.entry("gateways.replicas", 4),
                Map.entry("gateways.tlsSecret", "kv-example"),
                Map.entry("gateways.issuerSecret", "sso"),
                Map.entry("gateways.issuerCaSecret", "corp-ca"),
                Map.entry("gateways.service.type", "LoadBalancer"),
                Map.entry("gateways.service.annotations.owner", "storage"),
                Map.entry("imagePullSecrets[0].name", "registry")),
            "for tests, on one machine",
            Map.of(
                "nodes.initial", 1,
                "nodes.replicas", 1,
                "nodes.spread", false,
                "gateways.replicas", 1,
                "networkPolicy.enabled", false))
        .entrySet();
  }

  @ParameterizedTest
  @MethodSource("clusters")
  void isValid(Map.Entry<String, Map<String, Object>> cluster) throws Exception {
    Chart chart = Chart.render(cluster.getValue());
    assertThat(chart.objects()).hasSizeGreaterThanOrEqualTo(8);
    for (Map<String, Object> object : chart.objects()) {
      judge(object);
    }
  }

  @Test
  void hasNothingThatHelmWarnsOf() {
    assertThat(new Helm(Chart.DIRECTORY).lint().strict().call().isFailed()).isFalse();
  }

  @Test
  void wrongFieldsAreFound() {
    Map<String, Object> budget =
        Chart.render(Map.of()).object("PodDisruptionBudget", "quorate-node");
    Chart.map(budget.get("spec")).put("maxUnavalable", 1);
    assertThatThrownBy(() -> judge(budget)).cause().hasMessageContaining("`maxUnavalable`");
  }

  @Test
  void aJobRestartsTheNodesInsteadOfTheController() {
    Chart chart = Chart.renderWithHooks(false);
    JsonNode nodes = tree(chart, "StatefulSet", "quorate-node");
    assertThat(nodes.at("/spec/updateStrategy/type").asText()).isEqualTo("OnDelete");
    // The field is immutable, and with OrderedReady the first pod would wait for a quorum forever.
    assertThat(nodes.at("/spec/podManagementPolicy").asText()).isEqualTo("Parallel");
    JsonNode job = tree(chart, "Job", "quorate-rollout");
    assertThat(job.at("/metadata/annotations/hook").asText()).contains("post-upgrade");
    assertThat(job.at("/spec/template/spec/containers/0/args"))
        .map(JsonNode::asText)
        .containsExactly("kubernetes-rollout", "--job", "quorate-rollout", "quorate-node");
  }

  @Test
  void aJobChecksThePodsThatAnUpgradeOrARollbackRemoves() {
    Chart chart = Chart.renderWithHooks(false);
    JsonNode job = tree(chart, "Job", "quorate-check");
    assertThat(job.at("/metadata/annotations/hook").asText()).isEqualTo("pre-upgrade,pre-rollback");
    assertThat(job.at("/spec/template/spec/containers/0/args"))
        .map(JsonNode::asText)
        .contains(
            "--check-size=3",
            "--placement-url=https://POD.quorate-node.default.svc:7201/placement");
    assertThat(job.at("/spec/template/spec/volumes/0/secret").findValuesAsText("key"))
        .containsExactly("ca.pem");
    assertThat(tree(chart, "NetworkPolicy", "quorate-node").at("/spec/ingress/1/from"))
        .map(peer -> peer.at("/podSelector/matchLabels"))
        .contains(job.at("/spec/template/metadata/labels"));
  }

  @Test
  void nodesMayFoundAClusterOnlyWithAPermissionThatTemplatesLack() {
    Chart chart = Chart.renderWithHooks(false);

    assertThat(tree(chart, "StatefulSet", "quorate-node").findValues("configMapKeyRef"))
        .map(reference -> reference.path("name").asText() + " " + reference.path("optional"))
        .containsExactly("quorate-founding true");
    assertThat(chart.objects())
        .noneMatch(object -> Chart.map(object.get("metadata")).containsValue("quorate-founding"));
    assertThat(tree(Chart.renderWithHooks(true), "ConfigMap", "quorate-founding").path("data"))
        .isNotEmpty();
  }

  @Test
  void theHooksAreValid() throws Exception {
    for (Map<String, Object> object : Chart.renderWithHooks(true).objects()) {
      judge(object);
    }
  }

  @ParameterizedTest
  @CsvSource({
    "nodes.replicas, 1, nodes.replicas (1) is less than nodes.initial (3)",
    "nodes.initial, 5, nodes.replicas (3) is less than nodes.initial (5)",
    "nodes.initial, 0, initial",
    "nodes.replica, 5, replica",
    "gateway.replicas, 5, gateway",
    "nodes.resources.limit.memory, 1Gi, limit",
    "nodes.paused[0], 3, nodes.paused has 3",
    "nodes.extraVolumes[0].name, data, the name of another volume",
    "nodes.extraVolumeMounts[0].name, backups, there is no such volume",
    "gateways.podLabels.app\\.kubernetes\\.io/component, node, selects its pods",
    "nodes.rejoin[0], 3, nodes.rejoin has 3"
  })
  void wrongValuesAreRejected(String key, String value, String message) {
    assertThatThrownBy(() -> Chart.render(Map.of(key, value))).hasMessageContaining(message);
  }

  @Test
  void theDefaultImageIsTheOneThatTheBuildMakes() throws IOException {
    String pom = Files.readString(Distribution.find().root().resolve("pom.xml"));
    String version =
        Pattern.compile("<version>(.*)<").matcher(pom).results().findFirst().orElseThrow().group(1);
    assertThat(nodePod(Chart.render(Map.of())).at("/containers/0/image").asText())
        .isEqualTo("quorate:" + version);
  }

  @Test
  void annotationsCreateAServiceAccountForTheNodes() {
    Chart chart = Chart.render(Map.of("nodes.serviceAccount.annotations.role", "backups"));
    JsonNode account = tree(chart, "ServiceAccount", "quorate-node");
    assertThat(account.at("/metadata/annotations/role").asText()).isEqualTo("backups");
    assertThat(nodePod(chart).path("serviceAccountName").asText()).isEqualTo("quorate-node");
  }

  @Test
  void aNameAloneSelectsAnExistingServiceAccount() {
    Chart chart = Chart.render(Map.of("nodes.serviceAccount.name", "existing"));
    assertThat(nodePod(chart).path("serviceAccountName").asText()).isEqualTo("existing");
    assertThat(chart.objects()).hasSameSizeAs(Chart.render(Map.of()).objects());
  }

  @Test
  void theEtcdPortReachesFromTheServiceToTheGateway() {
    Chart chart = Chart.render(Map.of("gateways.etcd.enabled", true, "gateways.etcd.port", 12_379));

    assertThat(tree(chart, "Service", "quorate-gateway").at("/spec/ports/1").toString())
        .contains("\"port\":12379", "\"targetPort\":\"etcd\"");
    assertThat(
            tree(chart, "Deployment", "quorate-gateway")
                .at("/spec/template/spec/containers/0/ports"))
        .anyMatch(port ->
            port.path("name").asText().equals("etcd")
                && port.path("containerPort").asInt() == 2379);
    assertThat(tree(chart, "NetworkPolicy", "quorate-gateway").findValuesAsText("port"))
        .contains("etcd");
    assertThat(tree(chart, "ConfigMap", "quorate-gateway").at("/data/gateway.yaml").asText())
        .contains("etcd:\n  listen: 0.0.0.0:2379");
  }

  @Test
  void aChangeOfTheTrustedProxiesRestartsTheGateways() {
    Chart chart = Chart.render(Map.of("gateways.trustedProxies[0]", "10.0.5.0/24"));
    String file = tree(chart, "ConfigMap", "quorate-gateway").at("/data/gateway.yaml").asText();
    assertThat(
            new ObjectMapper()
                .<JsonNode>valueToTree(new Yaml().load(file))
                .at("/auth/trusted_proxies/0")
                .asText())
        .isEqualTo("10.0.5.0/24");
    assertThat(tree(chart, "Deployment", "quorate-gateway").at("/spec/template"))
        .isNotEqualTo(
            tree(Chart.render(Map.of()), "Deployment", "quorate-gateway").at("/spec/template"));
  }

  @Test
  void gatewaysGetAServiceAccountOnlyForTheClustersIssuer() {
    Chart chart = Chart.render(Map.of("gateways.kubernetesIssuer", "https://cluster.invalid"));
    JsonNode pod = tree(chart, "Deployment", "quorate-gateway").at("/spec/template/spec");
    assertThat(chart.object("ServiceAccount", pod.path("serviceAccountName").asText()))
        .isNotEmpty();
    assertThat(pod.path("serviceAccount")).isEqualTo(pod.path("serviceAccountName"));
    assertThat(pod.findValues("serviceAccountToken")).hasSize(1);
    assertThat(tree(chart, "ConfigMap", "quorate-gateway").at("/data/gateway.yaml").asText())
        .contains("issuer: https://cluster.invalid");
    assertThat(tree(Chart.render(Map.of()), "Deployment", "quorate-gateway").toString())
        .doesNotContain("serviceAccount");
  }

  @Test
  void gatewaysFindTheFilesForTheirIssuersInMountedSecrets() {
    Chart chart =
        Chart.render(
            Map.of(
                "gateways.issuerSecret", "sso",
                "gateways.issuerCaSecret", "corp-ca",
                "gateways.config.auth.issuer_hosts[0]", "login.example.com"));
    String file = tree(chart, "ConfigMap", "quorate-gateway").at("/data/gateway.yaml").asText();
    JsonNode auth = new ObjectMapper().<JsonNode>valueToTree(new Yaml().load(file)).path("auth");
    JsonNode pod = tree(chart, "Deployment", "quorate-gateway").at("/spec/template/spec");

    assertThat(auth.at("/issuer_hosts/0").asText()).isEqualTo("login.example.com");
    assertThat(secretAt(pod, auth.path("issuer_secrets").asText()).path("secretName").asText())
        .isEqualTo("sso");
    Path authority = Path.of(auth.path("issuer_ca").asText());
    JsonNode secret = secretAt(pod, authority.getParent().toString());
    assertThat(secret.path("secretName").asText()).isEqualTo("corp-ca");
    assertThat(secret.findValuesAsText("path")).containsExactly(authority.getFileName().toString());
  }

  @ParameterizedTest
  @CsvSource({"nodes, StatefulSet, quorate-node", "gateways, Deployment, quorate-gateway"})
  void theUsualValuesReachThePods(String part, String kind, String name) {
    Chart chart =
        Chart.render(
            Map.ofEntries(
                Map.entry("podSecurityContext.runAsUser", 7),
                Map.entry("containerSecurityContext.readOnlyRootFilesystem", false),
                Map.entry(part + ".podLabels.team", "storage"),
                Map.entry(part + ".priorityClassName", "high"),
                Map.entry(part + ".affinity.podAffinity." + REQUIRED + "[0].topologyKey", "room"),
                Map.entry(part + ".topologySpreadConstraints[0].topologyKey", "rack"),
                Map.entry(part + ".extraVolumes[0].name", "more"),
                Map.entry(part + ".extraVolumes[0].secret.secretName", "other"),
                Map.entry(part + ".extraVolumeMounts[0].name", "more"),
                Map.entry(part + ".extraVolumeMounts[0].mountPath", "/more")));
    JsonNode template = tree(chart, kind, name).at("/spec/template");
    JsonNode pod = template.path("spec");

    assertThat(template.at("/metadata/labels/team").asText()).isEqualTo("storage");
    assertThat(pod.path("securityContext").toString())
        .contains("\"runAsUser\":7", "\"fsGroup\":10001");
    assertThat(pod.findValuesAsText("readOnlyRootFilesystem")).containsExactly("false");
    assertThat(pod.path("priorityClassName").asText()).isEqualTo("high");
    assertThat(pod.path("affinity").findValuesAsText("topologyKey")).contains("room");
    assertThat(pod.path("topologySpreadConstraints").findValuesAsText("topologyKey"))
        .containsExactly("rack");
    assertThat(secretAt(pod, "/more").path("secretName").asText()).isEqualTo("other");
  }

  @Test
  void aFurtherAntiAffinityKeepsTheNodesApart() {
    String rule = "nodes.affinity.podAntiAffinity." + REQUIRED + "[0].topologyKey";
    JsonNode affinity = nodePod(Chart.render(Map.of(rule, "rack"))).path("affinity");
    assertThat(affinity.findValuesAsText("topologyKey"))
        .containsExactly("rack", "kubernetes.io/hostname");
  }

  @Test
  void openShiftAssignsTheIds() {
    assertThat(Chart.render(Map.of("openShift", true)).objects().toString())
        .contains("runAsNonRoot=true")
        .doesNotContain("10001");
  }

  @Test
  void monitoringLabelsReplaceTheDefault() {
    Chart chart = Chart.render(Map.of("networkPolicy.monitoring.team", "obs"));
    assertThat(tree(chart, "NetworkPolicy", "quorate-node").findPath("namespaceSelector"))
        .hasToString("{\"matchLabels\":{\"team\":\"obs\"}}");
  }

  @Test
  void noProbeKillsAPausedPod() {
    assertThat(nodePod(Chart.render(Map.of("nodes.paused[0]", 0))).toString())
        .contains("readinessProbe")
        .doesNotContain("startupProbe", "livenessProbe");
  }

  private static JsonNode secretAt(JsonNode pod, String directory) {
    String volume =
        having(pod.at("/containers/0/volumeMounts"), "mountPath", directory).path("name").asText();
    return having(pod.path("volumes"), "name", volume).path("secret");
  }

  private static JsonNode having(JsonNode list, String member, String value) {
    return StreamSupport.stream(list.spliterator(), false)
        .filter(item -> item.path(member).asText().equals(value))
        .findFirst()
        .orElseThrow();
  }

  private static JsonNode nodePod(Chart chart) {
    return tree(chart, "StatefulSet", "quorate-node").at("/spec/template/spec");
  }

  private static JsonNode tree(Chart chart, String kind, String name) {
    return new ObjectMapper().valueToTree(chart.object(kind, name));
  }

  /** By the class that was made of the kind's schema. */
  private static void judge(Map<String, Object> object) throws Exception {
    Class.forName("io.kubernetes.client.openapi.models.V1" + object.get("kind"))
        .getMethod("fromJson", String.class)
        .invoke(null, new Gson().toJson(object));
  }
}
