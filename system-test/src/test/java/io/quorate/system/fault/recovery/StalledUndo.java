package io.quorate.system.fault.recovery;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.quorate.proto.op.Limits;
import io.quorate.system.fault.planted.ArmedAgent;
import io.quorate.system.fault.planted.agent.Plant;
import io.quorate.system.fault.planted.agent.Switch;
import io.quorate.system.fault.recovery.RecoveryJudge.Success;
import io.quorate.system.harness.Await;
import io.quorate.system.harness.ServerProcess;
import io.quorate.system.harness.http.Json;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Reverts and a restore in place that stall before their first writes. Meanwhile clients write and
 * delete keys, the history window passes, and a leader may be killed. Each job must then succeed,
 * and give the state of the model. There is one key for each combination of its earlier state, the
 * mistake, and what a client does during the job. For one thread.
 */
final class StalledUndo {
  private static final long HISTORY_MS = 10_000;

  private enum KeyAction {
    PUT,
    PUT_WITH_TTL,
    DELETE
  }

  private static final List<List<KeyAction>> EARLIER = List.of(List.of(), List.of(KeyAction.PUT));
  private static final List<List<KeyAction>> MISTAKES =
      List.of(
          List.of(),
          List.of(KeyAction.PUT),
          List.of(KeyAction.PUT_WITH_TTL),
          List.of(KeyAction.DELETE));
  private static final List<List<KeyAction>> MEANWHILE =
      List.of(
          List.of(),
          List.of(KeyAction.PUT),
          List.of(KeyAction.DELETE),
          List.of(KeyAction.PUT, KeyAction.DELETE),
          List.of(KeyAction.PUT_WITH_TTL, KeyAction.DELETE));

  private record KeyStory(
      String key, List<KeyAction> earlier, List<KeyAction> mistake, List<KeyAction> meanwhile) {}

  private final RecoverySequence sequence;
  private final JudgedGateway gateway;
  private final List<ServerProcess> nodes;
  private final List<String> nodeIds;
  private final String agent;
  private final Map<String, String> settings = new HashMap<>();
  private int values;

  StalledUndo(RecoverySequence sequence) {
    this.sequence = sequence;
    this.gateway = sequence.gateway();
    this.nodes = sequence.cluster().nodes();
    this.nodeIds = nodes.stream().map(ServerProcess::id).toList();
    this.agent = sequence.site.name() + "-stalled";
  }

  /** Restarts the nodes with a short history window, so this is the end of a sequence. */
  void run() throws IOException, InterruptedException {
    // A restart repeats the JVM's command line, without the launcher that reads Quorate's variable.
    settings.put(
        "JAVA_TOOL_OPTIONS",
        ArmedAgent.environment(agent, nodeIds, Plant.STALLED_BATCH).get("QUORATE_NODE_OPTS"));
    settings.put("QUORATE_RAFT_HISTORY_MS", Long.toString(HISTORY_MS));
    // A scheduled backup would make the cluster reject the restore.
    gateway.insist("PUT", "backup-schedules/default", "{\"cron\":\"0 0 29 2 *\"}");
    nodes.forEach(ServerProcess::killAtOnce);
    for (ServerProcess node : nodes) {
      restart(node);
    }
    // A small revert is one transaction, and a larger one writes batches.
    undo(Success.REVERT, "small-revert/", 0);
    undo(Success.REVERT, "large-revert/", Limits.MAX_TXN_OPERATIONS);
    undo(Success.RESTORE_IN_PLACE, "restore-in-place/", 0);
  }

  private void restart(ServerProcess node) throws IOException, InterruptedException {
    node.kill();
    node.restart(settings);
  }

  private void undo(Success kind, String prefix, int extraMistakes)
      throws IOException, InterruptedException {
    RecoverySequence.say("stalled " + kind + " of " + prefix);
    ArmedAgent.arm(agent, nodeIds, Optional.of(Plant.STALLED_BATCH));
    sequence.cluster().awaitReplicated();
    List<KeyStory> stories = stories(prefix);
    for (int i = 0; i < extraMistakes; i++) {
      stories.add(
          new KeyStory(prefix + "extra-" + i, List.of(), List.of(KeyAction.PUT), List.of()));
    }
    Map<String, String> current = new HashMap<>();
    write(stories, KeyStory::earlier, current);
    Map<String, String> expected = new TreeMap<>(current);
    String source = kind == Success.REVERT ? position(prefix) : sequence.requireBackup().id();
    write(stories, KeyStory::mistake, current);

    String past = "/v1/kv?prefix=" + prefix + "&before=" + position(prefix);
    long stalls = stalls();
    ObjectNode body = Json.object().put("prefix", prefix);
    JsonNode job =
        kind == Success.REVERT
            ? gateway
                .insist(
                    gateway.user,
                    "POST",
                    "/admin/v1/reverts",
                    body.put("before", source).toString())
                .required("job")
            : gateway.insist(
                "POST",
                "backups/" + source + ":restore-in-place",
                body.put("target", "default").toString());
    Await.until("the job stalls", JudgedGateway.PATIENCE, this::stalls, now -> now > stalls);
    write(stories, KeyStory::meanwhile, current)
        .forEach(key -> expected.compute(key, (same, old) -> current.get(key)));
    // All these changes leave the window. With the agent, leaders compact every half second.
    Thread.sleep(HISTORY_MS + 2 * RecoveryCluster.ARCHIVE_INTERVAL_MS);
    if (sequence.random.nextBoolean()) {
      RecoverySequence.say("killing a leader");
      restart(
          sequence
              .cluster()
              .leader(RecoveryPlan.pick(List.of("meta", "g1", "g2"), sequence.random)));
    }
    ArmedAgent.arm(agent, nodeIds, Optional.empty());

    boolean isOk = gateway.awaitOk(job).isPresent();
    Map<String, String> found = new TreeMap<>(HistoryActions.state(scan(prefix)));
    if (isOk && found.equals(expected)) {
      sequence.judge.succeeded(kind);
    } else {
      sequence.judge.violated(
          "the stalled %s %s, and these keys are wrong: %s"
              .formatted(
                  kind,
                  isOk ? "succeeded" : "failed",
                  stories.stream()
                      .filter(story ->
                          !Objects.equals(found.get(story.key()), expected.get(story.key())))
                      .toList()));
    }
    Await.until(
        "the history is released",
        JudgedGateway.PATIENCE,
        () -> gateway.send(gateway.user, "GET", past, "").status(),
        status -> status == 410);
  }

  private List<KeyStory> stories(String prefix) {
    List<KeyStory> stories = new ArrayList<>();
    for (List<KeyAction> earlier : EARLIER) {
      for (List<KeyAction> mistake : MISTAKES) {
        for (List<KeyAction> meanwhile : MEANWHILE) {
          stories.add(
              new KeyStory(
                  prefix + sequence.random.nextInt(1_000) + "-" + stories.size(),
                  earlier,
                  mistake,
                  meanwhile));
        }
      }
    }
    return stories;
  }

  /**
   * Applies one part of each story to the cluster and to the model, and returns the keys that
   * changed.
   */
  private Set<String> write(
      List<KeyStory> stories, Function<KeyStory, List<KeyAction>> part, Map<String, String> model)
      throws InterruptedException {
    Set<String> changed = new HashSet<>();
    for (KeyStory story : stories) {
      for (KeyAction action : part.apply(story)) {
        String value = action == KeyAction.DELETE ? null : "u" + ++values;
        if (value != null || model.containsKey(story.key())) {
          sequence
              .writer()
              .write(story.key() + (action == KeyAction.PUT_WITH_TTL ? "?ttl=1h" : ""), value);
          model.compute(story.key(), (same, old) -> value);
          changed.add(story.key());
        }
      }
    }
    return changed;
  }

  private JsonNode scan(String prefix) throws InterruptedException {
    return gateway.insist(gateway.user, "GET", "/v1/kv?limit=1000&prefix=" + prefix, "");
  }

  private String position(String prefix) throws InterruptedException {
    return scan(prefix).required("revisions").properties().stream()
        .map(group -> group.getKey() + ":" + group.getValue())
        .collect(Collectors.joining(","));
  }

  private long stalls() throws IOException {
    long stalls = 0;
    for (ServerProcess node : nodes) {
      stalls +=
          Files.readAllLines(node.log()).stream()
              .filter(line -> line.contains(Switch.STRUCK_TEXT + Plant.STALLED_BATCH.id()))
              .count();
    }
    return stalls;
  }
}
