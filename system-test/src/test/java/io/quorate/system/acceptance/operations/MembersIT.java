package io.quorate.system.acceptance.operations;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.client.QuorateClient;
import io.quorate.system.harness.AdminApi;
import io.quorate.system.harness.Cli;
import io.quorate.system.harness.DevCluster;
import io.quorate.testreport.SlowTest;
import io.quorate.testreport.Suite;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Membership changes on a cluster of four nodes, in which each group has three replicas. */
@SlowTest
@Tag(Suite.CONTROL)
final class MembersIT {
  private static DevCluster cluster;

  @BeforeAll
  static void start() throws IOException, InterruptedException {
    DevCluster.Options options = new DevCluster.Options(4, 1, Map.of(), false);
    cluster = DevCluster.start("members", options.forBusyMachine());
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  /** While a client writes: it repeats what failed, and loses nothing. */
  @Test
  void aKilledNodeIsReplacedAndComesBackAsALearner() throws Exception {
    AdminApi.Group group = cluster.admin().group("g1");
    List<String> members = new ArrayList<>(group.members().stream().map(m -> m.nodeId()).toList());
    String spare =
        List.of("n1", "n2", "n3", "n4").stream()
            .filter(node -> !members.contains(node))
            .findFirst()
            .orElseThrow();
    String killed = group.leader();
    AtomicBoolean ended = new AtomicBoolean();
    CompletableFuture<Integer> writes =
        CompletableFuture.supplyAsync(() -> write(ended), Thread.ofPlatform().daemon()::start);

    cluster.node(killed).kill();
    quorate("cluster", "replace", killed, spare, "--group", "g1", "--yes");
    members.set(members.indexOf(killed), spare);
    assertThat(membersOf("g1")).containsExactlyInAnyOrderElementsOf(members);
    ended.set(true);
    int count = writes.get();
    assertThat(count).isPositive();
    assertThat(cluster.client("default").kv().get("members/" + (count - 1))).isPresent();

    cluster.startAgain();
    String one = "/admin/v1/groups/g1/members/" + killed;
    JsonNode learner =
        done("/admin/v1/groups/g1/members", "{\"node\":\"" + killed + "\",\"learner\":true}");
    assertThat(learner.required("kind").asText()).isEqualTo("member.add");
    assertThat(membersOf("g1")).hasSize(4);
    done(one + ":promote", "{}");
    done("/admin/v1/groups/g1/members/" + spare + ":demote", "{}");
    answer("POST", one + ":replace", "{\"with\":\"" + killed + "\"}", 409);
    quorate("cluster", "remove", "g1", spare, "--yes");
    assertThat(membersOf("g1")).contains(killed).doesNotContain(spare).hasSize(3);

    quorate("cluster", "remove-node", spare, "--yes");
    assertThat(cluster.admin().get("/admin/v1/nodes").required("items")).hasSize(3);

    String job = learner.required("job_id").asText();
    JsonNode cancelled = answer("POST", "/admin/v1/jobs/" + job + ":cancel", "", 200);
    assertThat(cancelled.required("state").asText()).isEqualTo("ok");
    answer("PATCH", "/admin/v1/jobs/" + job, "{\"priority\":\"high\"}", 409);
  }

  private static int write(AtomicBoolean ended) {
    QuorateClient client = cluster.client("default");
    int count = 0;
    while (!ended.get()) {
      var _ = client.kv().put("members/" + count++, new byte[100]);
    }
    return count;
  }

  private static void quorate(String... arguments) throws IOException {
    new Cli(cluster, cluster.signIn("system")).runInProcess(arguments).orFail();
  }

  private static List<String> membersOf(String group) throws IOException {
    return cluster.admin().group(group).members().stream().map(member -> member.nodeId()).toList();
  }

  /** The job of a change, once it has ended. */
  private static JsonNode done(String target, String body) throws Exception {
    JsonNode job = answer("POST", target, body, 200).required("job");
    quorate("job", "follow", job.required("job_id").asText());
    return answer("GET", "/admin/v1/jobs/" + job.required("job_id").asText(), "", 200);
  }

  private static JsonNode answer(String method, String target, String body, int status)
      throws IOException {
    return cluster.admin().send(method, target, body).expect(status).json();
  }
}
