package io.quorate.system.acceptance.operations;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.system.harness.AdminApi;
import io.quorate.system.harness.Await;
import io.quorate.system.harness.DevCluster;
import io.quorate.system.harness.http.Response;
import io.quorate.testreport.LongTest;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/**
 * Several operators change members at once, at random: each group ends with the members of its last
 * job, and no job hangs. {@code -Dmembers.seed=N} replays the choices, not their timing.
 */
@LongTest
final class RandomCommandsIT {
  private static final long SEED = Long.getLong("members.seed", System.nanoTime());
  private static final int OPERATORS = 4;
  private static final int COMMANDS = 200;
  private static final int MOST_PAUSE_MS = 1_000;
  private static final List<String> GROUPS = List.of("g1", "g2", "g3");

  /** By job, the voters that its plan wants, by group. */
  private final Map<Long, Map<String, Set<String>>> plans = new ConcurrentSkipListMap<>();

  private final AtomicInteger left = new AtomicInteger(COMMANDS);

  private DevCluster cluster;

  @Test
  void groupsEndAsTheLastPlanSays() throws Exception {
    DevCluster.Options options = new DevCluster.Options(5, GROUPS.size(), Map.of(), false);
    try (DevCluster started = DevCluster.start("commands", options.forBusyMachine())) {
      cluster = started;
      Map<String, Set<String>> expected = new HashMap<>();
      GROUPS.forEach(group -> expected.put(group, votersOf(group)));
      List<CompletableFuture<Void>> operators = new ArrayList<>();
      for (int i = 0; i < OPERATORS; i++) {
        Random random = new Random(SEED + i);
        operators.add(
            CompletableFuture.runAsync(() -> operate(random), Thread.ofPlatform().daemon()::start));
      }
      CompletableFuture.allOf(operators.toArray(CompletableFuture<?>[]::new)).join();
      Map<Long, String> states = awaitEnds();
      plans.forEach((job, groups) -> {
        if (states.get(job).equals("ok")) {
          expected.putAll(groups);
        }
      });
      System.out.printf("%s jobs of %s commands, seed %s%n", states.size(), COMMANDS, SEED);
      assertThat(plans).as("accepted commands").hasSizeGreaterThan(COMMANDS / 20);
      for (String group : GROUPS) {
        assertThat(votersOf(group)).as(group + ", seed " + SEED).isEqualTo(expected.get(group));
      }
      var _ = cluster.awaitServing();
    }
  }

  private void operate(Random random) {
    while (left.getAndDecrement() > 0) {
      try {
        command(random);
        // A group takes one job at a time: without pauses, most commands would be conflicts.
        TimeUnit.MILLISECONDS.sleep(random.nextInt(MOST_PAUSE_MS));
      } catch (IOException | InterruptedException e) {
        throw new AssertionError("seed " + SEED, e);
      }
    }
  }

  private void command(Random random) throws IOException {
    String node = "n" + (1 + random.nextInt(5));
    String members = "/admin/v1/groups/" + GROUPS.get(random.nextInt(GROUPS.size())) + "/members";
    String member = members + "/" + node;
    AdminApi admin = cluster.admin();
    String body = "{\"node\":\"%s\",\"learner\":%s}".formatted(node, random.nextBoolean());
    Response response =
        switch (random.nextInt(8)) {
          case 0, 1 -> admin.send("POST", members, body);
          case 2 -> admin.send("DELETE", member, "");
          case 3 -> admin.send("POST", member + ":promote", "{}");
          case 4 -> admin.send("POST", member + ":demote", "{}");
          case 5 -> admin.send("POST", member + ":repair", "{}");
          case 6 -> admin.send("POST", "/admin/v1/nodes/" + node + ":drain", "{}");
          default -> admin.send("POST", member + ":replace", "{}");
        };
    if (response.status() == 200) {
      accepted(response.json());
    } else {
      assertThat(response.status()).as(response.toString()).isIn(404, 409, 503);
    }
  }

  private void accepted(JsonNode answer) {
    if (answer.required("job").isNull()) {
      return;
    }
    Map<String, Set<String>> groups = new TreeMap<>();
    for (JsonNode group : answer.required("groups")) {
      Set<String> voters = new TreeSet<>();
      group.required("voters").forEach(voter -> voters.add(voter.asText()));
      groups.put(group.required("group_id").asText(), voters);
    }
    plans.put(answer.required("job").required("job_id").asLong(), groups);
  }

  /** The states of all jobs, once none runs. */
  private Map<Long, String> awaitEnds() throws InterruptedException {
    Map<Long, String> states = new TreeMap<>();
    Await.until(
        "end of all jobs, seed " + SEED,
        Await.PATIENCE,
        () -> {
          for (JsonNode job : cluster.admin().get("/admin/v1/jobs").required("items")) {
            states.put(job.required("job_id").asLong(), job.required("state").asText());
            if (job.required("ended_at").isNull()) {
              return Optional.of(job.toString());
            }
          }
          return Optional.empty();
        });
    return states;
  }

  private Set<String> votersOf(String group) {
    try {
      Set<String> voters = new TreeSet<>();
      for (JsonNode member :
          cluster.admin().get("/admin/v1/groups/" + group + "/members").required("items")) {
        if (!member.required("learner").asBoolean()) {
          voters.add(member.required("node_id").asText());
        }
      }
      return voters;
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }
}
