package io.quorate.system.fault.inject;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.system.harness.AdminApi;
import io.quorate.system.harness.Await;
import io.quorate.system.harness.ServerProcess;
import io.quorate.system.harness.http.Json;
import io.quorate.system.harness.http.Response;
import io.quorate.system.harness.net.NetworkedCluster;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Replicas move between nodes by the admin routes, as an operator has them move; and once more
 * while the node that runs the job is killed and started again. Meanwhile requests with retries
 * must succeed. Wants five nodes.
 */
final class MembershipFault implements Fault {
  private static final int NODES = 5;

  /** The Java client's own: an election must fit in. */
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  /** With a second node killed beside a dead one, groups wait for its start to have a majority. */
  private static final Duration TIMEOUT_WITH_DEAD_NODE = Duration.ofSeconds(40);

  /** What is done; returns it in words. */
  private interface Operation {
    String run(MembershipFault by) throws Exception;
  }

  private final FaultContext scene;
  private final Operation operation;
  private final boolean hasDeadNode;
  private String[] down = {};
  private boolean killsRunner;

  private MembershipFault(FaultContext scene, Operation operation) {
    this(scene, operation, false);
  }

  private MembershipFault(FaultContext scene, Operation operation, boolean hasDeadNode) {
    this.scene = scene;
    this.operation = operation;
    this.hasDeadNode = hasDeadNode;
  }

  /** A group gets two more voters, and then loses two, its leader among them now and then. */
  static Fault moreVotersAndBack(FaultContext scene) {
    return new MembershipFault(
        scene,
        by -> {
          AdminApi.Group group = scene.pick(scene.dataGroups());
          String members = "/admin/v1/groups/" + group.groupId() + "/members";
          List<String> all = new ArrayList<>(scene.cluster().nodeIds());
          all.removeAll(nodes(group));
          for (String added : all) {
            by.change("POST", members, Json.object().put("node", added).toString());
          }
          List<String> removed = new ArrayList<>();
          for (int i = 0; i < all.size(); i++) {
            String node = scene.pick(nodes(by.group(group.groupId())));
            by.change("DELETE", members + "/" + node, "");
            removed.add(node);
          }
          return "%s: added %s, removed %s".formatted(group.groupId(), all, removed);
        });
  }

  static Fault leaderReplaced(FaultContext scene) {
    return new MembershipFault(
        scene,
        by -> {
          AdminApi.Group group = scene.pick(scene.dataGroups());
          String leader = group.leader();
          by.change(
              "POST",
              "/admin/v1/groups/%s/members/%s:replace".formatted(group.groupId(), leader),
              "{}");
          return "%s: its leader %s".formatted(group.groupId(), leader);
        });
  }

  static Fault nodeDrained(FaultContext scene) {
    return new MembershipFault(scene, by -> by.drain(scene.takeMember()));
  }

  static Fault deadNodeReplaced(FaultContext scene) {
    return new MembershipFault(
        scene,
        by -> {
          String node = scene.takeMember();
          ServerProcess process = scene.cluster().process(node);
          process.kill();
          by.down = new String[] {node};
          try {
            return by.drain(node);
          } finally {
            process.restart();
            by.down = new String[] {};
          }
        },
        true);
  }

  /** The node that runs the job is one of them. */
  static Fault nodesRestarted(FaultContext scene) {
    return new MembershipFault(
        scene,
        by -> {
          if (by.killsRunner) {
            return "not again";
          }
          Response begun = by.admin().send("POST", "/admin/v1/rolling-restarts", "{}");
          by.awaitEnd(begun.json().required("job_id").asText());
          return "all nodes";
        });
  }

  private String drain(String node) throws Exception {
    try {
      change("POST", "/admin/v1/nodes/" + node + ":drain", "{}");
    } finally {
      scene.release(node);
    }
    return node;
  }

  @Override
  public String inject() throws Exception {
    if (scene.cluster().nodeIds().size() < NODES) {
      throw new NoVictimException("it wants five nodes");
    }
    String done = run(TIMEOUT);
    killsRunner = true;
    return done + "; its job's node killed: " + run(hasDeadNode ? TIMEOUT_WITH_DEAD_NODE : TIMEOUT);
  }

  private String run(Duration timeout) throws Exception {
    scene.cluster().health().awaitServing();
    try (RetryingClient client = new RetryingClient(scene.cluster(), timeout)) {
      return operation.run(this) + ", " + client.result();
    }
  }

  @Override
  public String heal() {
    return "";
  }

  private AdminApi admin() throws NoVictimException {
    return scene.cluster().admin(scene.pick(scene.cluster().gatewayIds()));
  }

  private AdminApi.Group group(String groupId) throws InterruptedException {
    return scene.cluster().groupsNow().stream()
        .filter(group -> group.groupId().equals(groupId))
        .findFirst()
        .orElseThrow();
  }

  private static List<String> nodes(AdminApi.Group group) {
    return group.members().stream().map(AdminApi.Member::nodeId).toList();
  }

  /** Starts a job as soon as the group can have one, and waits for its end. */
  private void change(String method, String target, String body) throws Exception {
    if (killsRunner) {
      // Else the node that was killed before could still be starting: two of three would be gone.
      scene.cluster().health().awaitServingWithout(down);
    }
    String job =
        Await.value(
            target,
            Await.PATIENCE,
            () -> {
              Response response = admin().send(method, target, body);
              if (response.status() != 200) {
                throw new IOException(response.toString());
              }
              return response.json().required("job").required("job_id").asText();
            });
    if (killsRunner) {
      killRunner();
    }
    awaitEnd(job);
  }

  private void killRunner() throws Exception {
    String leader = group("meta").leader();
    NetworkedCluster cluster = scene.cluster();
    if (!leader.isEmpty() && cluster.process(leader).isAlive()) {
      cluster.kill(leader);
      cluster.process(leader).restart();
    }
  }

  /** Restarts the nodes that the job wants restarted. */
  private void awaitEnd(String job) throws InterruptedException {
    Await.until(
        "end of job " + job,
        Await.PATIENCE,
        () -> {
          JsonNode now = admin().get("/admin/v1/jobs/" + job);
          if (now.hasNonNull("restart")) {
            ServerProcess process = scene.cluster().process(now.required("restart").asText());
            process.terminate();
            process.restart();
          }
          return now.required("state").asText().equals("ok")
              ? Optional.empty()
              : Optional.of(now.toString());
        });
  }
}
