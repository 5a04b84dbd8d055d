package io.quorate.system.fault.inject;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.storage.platform.file.DurableFiles;
import io.quorate.system.harness.AdminApi;
import io.quorate.system.harness.Await;
import io.quorate.system.harness.ServerProcess;
import io.quorate.system.harness.http.Json;
import io.quorate.system.harness.http.Response;
import io.quorate.system.harness.net.NetworkedCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Moves replicas between nodes through the admin routes, and then again while the node that runs
 * the job is killed and restarted. Requests with retries must succeed meanwhile. Most kinds need
 * five nodes.
 */
final class MembershipFault implements Fault {
  private static final int NODES = 5;

  /** The Java client's own: an election must fit in. */
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  /** With a second node killed beside a dead one, groups wait for its start to have a majority. */
  private static final Duration TIMEOUT_WITH_DEAD_NODE = Duration.ofSeconds(40);

  /** A membership change, which returns its own description. */
  private interface Operation {
    String run(MembershipFault by) throws Exception;
  }

  private final FaultContext context;
  private final Operation operation;
  private final boolean hasDeadNode;
  private int leastNodes = NODES;
  private String[] down = {};
  private boolean killsRunner;

  private MembershipFault(FaultContext context, Operation operation) {
    this(context, operation, false);
  }

  private MembershipFault(FaultContext context, Operation operation, boolean hasDeadNode) {
    this.context = context;
    this.operation = operation;
    this.hasDeadNode = hasDeadNode;
  }

  /** A group gets two more voters, and then loses two, its leader among them now and then. */
  static Fault moreVotersAndBack(FaultContext context) {
    return new MembershipFault(
        context,
        by -> {
          AdminApi.Group group = context.pick(context.dataGroups());
          String members = "/admin/v1/groups/" + group.groupId() + "/members";
          List<String> all = new ArrayList<>(context.cluster().nodeIds());
          all.removeAll(nodes(group));
          for (String added : all) {
            by.change("POST", members, Json.object().put("node", added).toString());
          }
          List<String> removed = new ArrayList<>();
          for (int i = 0; i < all.size(); i++) {
            String node = context.pick(nodes(by.group(group.groupId())));
            by.change("DELETE", members + "/" + node, "");
            removed.add(node);
          }
          return "%s: added %s, removed %s".formatted(group.groupId(), all, removed);
        });
  }

  static Fault leaderReplaced(FaultContext context) {
    return new MembershipFault(
        context,
        by -> {
          AdminApi.Group group = context.pick(context.dataGroups());
          String leader = group.leader();
          by.change(
              "POST",
              "/admin/v1/groups/%s/members/%s:replace".formatted(group.groupId(), leader),
              "{}");
          return "%s: its leader %s".formatted(group.groupId(), leader);
        });
  }

  static Fault nodeDrained(FaultContext context) {
    return new MembershipFault(context, by -> by.drain(context.takeMember()));
  }

  static Fault deadNodeReplaced(FaultContext context) {
    return new MembershipFault(
        context,
        by -> {
          String node = context.takeMember();
          ServerProcess process = context.cluster().process(node);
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

  /** A node starts with an empty data directory, and rejoins. Three nodes are enough. */
  static Fault diskLost(FaultContext context) {
    MembershipFault fault = new MembershipFault(context, MembershipFault::loseDisk, true);
    fault.leastNodes = 3;
    return fault;
  }

  private String loseDisk() throws Exception {
    String node = context.takeMember();
    try {
      ServerProcess process = context.cluster().process(node);
      process.kill();
      down = new String[] {node};
      // The directory itself may be a mount point.
      for (Path file : DurableFiles.list(context.cluster().dataOf(node))) {
        DurableFiles.deleteTree(file);
      }
      process.restart();
      change("POST", "/admin/v1/nodes/" + node + ":rejoin", "{}");
    } finally {
      down = new String[] {};
      context.release(node);
    }
    return node;
  }

  /** All groups grow to five voters, to seven if there are enough nodes, and shrink to three. */
  static Fault votersSet(FaultContext context) {
    return new MembershipFault(
        context,
        by -> {
          List<Integer> counts =
              context.cluster().nodeIds().size() < 7 ? List.of(5, 3) : List.of(5, 7, 3);
          for (int voters : counts) {
            by.change("POST", "/admin/v1/cluster:set-voters", "{\"voters\":" + voters + "}");
          }
          return "all groups: " + counts + " voters";
        });
  }

  /** The node that runs the job is one of them. */
  static Fault nodesRestarted(FaultContext context) {
    return new MembershipFault(
        context,
        by -> {
          if (by.killsRunner) {
            return "not again";
          }
          Response begun = by.context.admin().send("POST", "/admin/v1/rolling-restarts", "{}");
          by.awaitEnd(begun.json().required("job_id").asText());
          return "all nodes";
        });
  }

  private String drain(String node) throws Exception {
    try {
      change("POST", "/admin/v1/nodes/" + node + ":drain", "{}");
    } finally {
      context.release(node);
    }
    return node;
  }

  @Override
  public String inject() throws Exception {
    if (context.cluster().nodeIds().size() < leastNodes) {
      throw new NoVictimException("it needs " + leastNodes + " nodes");
    }
    String done = run(TIMEOUT);
    killsRunner = true;
    return done + "; its job's node killed: " + run(hasDeadNode ? TIMEOUT_WITH_DEAD_NODE : TIMEOUT);
  }

  private String run(Duration timeout) throws Exception {
    context.cluster().health().awaitServing();
    try (RetryingClient client = new RetryingClient(context.cluster(), timeout)) {
      return operation.run(this) + ", " + client.result();
    }
  }

  @Override
  public String heal() {
    return "";
  }

  private AdminApi.Group group(String groupId) throws InterruptedException {
    return context.cluster().groupsNow().stream()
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
      context.cluster().health().awaitServingWithout(down);
    }
    String job =
        Await.value(
            target,
            Await.PATIENCE,
            () -> {
              Response response = context.admin().send(method, target, body);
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
    NetworkedCluster cluster = context.cluster();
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
          JsonNode now = context.admin().get("/admin/v1/jobs/" + job);
          if (now.hasNonNull("restart")) {
            ServerProcess process = context.cluster().process(now.required("restart").asText());
            process.terminate();
            process.restart();
          }
          return now.required("state").asText().equals("ok")
              ? Optional.empty()
              : Optional.of(now.toString());
        });
  }
}
