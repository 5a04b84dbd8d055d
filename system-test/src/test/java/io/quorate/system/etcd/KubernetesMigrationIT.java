package io.quorate.system.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cli.ExitCode;
import io.quorate.system.harness.Await;
import io.quorate.system.harness.BackgroundCommand;
import io.quorate.system.harness.Cli;
import io.quorate.system.harness.Command;
import io.quorate.system.harness.DevCluster;
import io.quorate.system.harness.Distribution;
import io.quorate.system.harness.Programs;
import io.quorate.system.harness.http.Json;
import io.quorate.system.harness.http.Session;
import io.quorate.system.workload.ClientThreads;
import io.quorate.testreport.LongTest;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A running API server and controller manager go from etcd to Quorate and back, behind HAProxy. It
 * needs these programs, {@code etcdctl} and {@code etcdutl} on the PATH.
 */
@LongTest
final class KubernetesMigrationIT {
  private static final String NAMESPACE = "/namespaces/kube-system";
  private static final String EVENTS = "/api/v1" + NAMESPACE + "/events";
  private static final String DEPLOYMENTS = "/apis/apps/v1" + NAMESPACE + "/deployments";
  private static final String DEPLOYMENT =
      """
      {"metadata": {"name": "web"}, "spec": {"replicas": 1, "selector": {"matchLabels": {"app": "web"}},
       "template": {"metadata": {"labels": {"app": "web"}},
                    "spec": {"containers": [{"name": "web", "image": "web"}]}}}}\
      """;

  @TempDir Path directory;

  @Test
  void nothingIsLostOrRestarted() throws Exception {
    List.of("etcd", "etcdctl", "etcdutl", "kube-apiserver", "kube-controller-manager", "haproxy")
        .forEach(Programs::assume);
    try (EtcdCluster cluster =
            EtcdCluster.start(
                "kube-migration", new DevCluster.Options(1, 1, Map.of(), true).forBusyMachine());
        OldEtcd etcd = startEtcd(cluster);
        Haproxy balancer = new Haproxy(directory, etcd.url(), cluster.url());
        ApiServer server =
            new ApiServer(
                cluster,
                "k8s",
                List.of(balancer.url()),
                List.of("--event-ttl=40s", "--etcd-compaction-interval=15s"))) {
      server.awaitReady();
      ConfigMapWriter writer = new ConfigMapWriter(server);
      try (BackgroundCommand controllers = startControllers(server);
          ClientThreads threads = new ClientThreads("kubectl")) {
        threads.start(60_000, () -> writer, ConfigMapWriter::next, ended -> {});
        assertThat(server.send("POST", DEPLOYMENTS, DEPLOYMENT)).contains("\"uid\"");
        scale(server, 2);
        writer.awaitMore();
        migrate(cluster, "k8s", etcd, "--once").run().orFail();
        createEvent(server, "in");

        MigrationRun in = migrate(cluster, "k8s", etcd, "--switch --yes");
        in.at(
            "the tenant is ready",
            () ->
                balancer.run(
                    "disable server etcd/old; enable server etcd/quorate; shutdown sessions server etcd/old"));
        System.out.print(in.run().orFail().out());
        etcd.kill();
        check(server, writer, "in", 3);
        System.out.println("after the way in: " + writer);

        createEvent(server, "back");
        balancer.run("disable server etcd/quorate; shutdown sessions server etcd/quorate");
        restore(cluster, etcd);
        balancer.run("enable server etcd/old");
        check(server, writer, "back", 4);
        assertThat(controllers.process().isAlive()).isTrue();
      }
      writer.awaitAllCached();
      System.out.println("after the way back: " + writer);
      returnNeedsHigherRevisions(cluster, etcd);
    }
  }

  /** The old etcd has the gateway's certificate, so the API server trusts both. */
  private OldEtcd startEtcd(EtcdCluster cluster) throws Exception {
    return new OldEtcd(
        directory,
        "https",
        List.of(
            "--cert-file=" + cluster.ca().resolveSibling("gateway.pem"),
            "--key-file=" + cluster.ca().resolveSibling("gateway.key")),
        List.of("--cacert=" + cluster.ca()));
  }

  private BackgroundCommand startControllers(ApiServer server) throws Exception {
    return BackgroundCommand.start(
        directory,
        Map.of(),
        List.of(
            "kube-controller-manager",
            "--kubeconfig=" + server.writeKubeconfig(directory.resolve("kubeconfig")),
            "--secure-port=0",
            "--leader-elect=false",
            "--controllers=deployment,replicaset,serviceaccount,garbagecollector"));
  }

  private MigrationRun migrate(EtcdCluster cluster, String tenant, OldEtcd etcd, String options)
      throws Exception {
    Session owner = new Session(cluster.cluster().url(), tenant, "ann", EtcdCluster.PASSWORD);
    return new MigrationRun(
        new Cli(cluster.cluster(), owner).environment(),
        "etcd migrate --timeout 60 --ca %s --cacert %s --endpoints %s --state %s %s"
            .formatted(cluster.ca(), cluster.ca(), etcd.url(), directory.resolve(tenant), options));
  }

  private void restore(EtcdCluster cluster, OldEtcd etcd) throws Exception {
    String file = directory.resolve("etcd.db").toString();
    String save = "etcdctl snapshot save %s --dial-timeout 60s --endpoints %s --cacert %s --user";
    List<String> command =
        new ArrayList<>(List.of(save.formatted(file, cluster.url(), cluster.ca()).split(" ")));
    command.add("k8s/ann:" + EtcdCluster.PASSWORD);
    Command.run(command, Map.of(), Await.PATIENCE).orFail();
    Distribution.deleteTree(etcd.data());
    command = new ArrayList<>(List.of("etcdutl", "snapshot", "restore", file));
    command.addAll(etcd.memberFlags());
    Command.run(command, Map.of(), Await.PATIENCE).orFail();
    RestoredEtcd.open(Path.of("etcd"), directory, etcd.memberFlags(), 0, "ann").close();
    etcd.start();
  }

  private void returnNeedsHigherRevisions(EtcdCluster cluster, OldEtcd etcd) throws Exception {
    cluster.createTenant("again");
    Command.Ended refused = migrate(cluster, "again", etcd, "--once").run();
    assertThat(refused.exitCode()).as(refused.err()).isEqualTo(ExitCode.CONFLICT);
    String advice = refused.err().substring(refused.err().indexOf("cluster raise-revisions"));
    cluster.staff(advice.strip() + " --yes").orFail();
    migrate(cluster, "again", etcd, "--switch --yes").run().orFail();
  }

  private static void check(ApiServer server, ConfigMapWriter writer, String event, int replicas)
      throws Exception {
    writer.awaitMore();
    scale(server, replicas);
    writer.awaitAllCached();
    Await.untilTrue(
        "the event has expired",
        () -> server.send("GET", EVENTS + "/" + event, "").contains("\"NotFound\""));
  }

  private static void createEvent(ApiServer server, String name) throws Exception {
    String event =
        """
        {"metadata": {"name": "%s"}, "involvedObject": {"namespace": "kube-system"}}\
        """
            .formatted(name);
    assertThat(server.send("POST", EVENTS, event)).contains("\"uid\"");
  }

  private static void scale(ApiServer server, int replicas) throws Exception {
    String patch = "{\"spec\": {\"replicas\": " + replicas + "}}";
    Await.untilTrue(
        "the deployment is scaled",
        () -> server.send("PATCH", DEPLOYMENTS + "/web", patch).contains("\"uid\""));
    Await.untilTrue(
        "the controllers have created " + replicas + " pods",
        () ->
            Json.parse(server.send("GET", "/api/v1" + NAMESPACE + "/pods", "")).path("items").size()
                == replicas);
  }
}
