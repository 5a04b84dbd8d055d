package io.quorate.system.fault.planted;

import io.quorate.system.fault.planted.agent.Plant;
import io.quorate.system.harness.Distribution;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** Plants a bug into nodes for their whole life, for tests that start their clusters themselves. */
public final class ArmedAgent {
  private ArmedAgent() {}

  /** The environment in which the nodes of one cluster have the bug from each start on. */
  public static Map<String, String> environment(String cluster, List<String> nodes, Plant bug)
      throws IOException {
    Path directory = Distribution.find().workDirectory(cluster + "-agent");
    Distribution.deleteTree(directory);
    Path jar = Files.createDirectories(directory).resolve("agent.jar");
    AgentJar.write(jar);
    for (String node : nodes) {
      Files.writeString(directory.resolve(node + ".wish"), "1 " + bug.id() + "\n");
    }
    return Map.of(
        "QUORATE_NODE_OPTS", "-XX:TieredStopAtLevel=1 -javaagent:" + jar + "=node:" + directory);
  }
}
