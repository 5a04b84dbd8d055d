package io.quorate.storage.cluster.health;

import java.util.List;

/**
 * Whether this node is ready for requests, and if not, why.
 *
 * @param checks in the order in which they pass during startup
 * @param linkProblems are only reported, because the node serves without these links
 */
public record Readiness(List<Check> checks, List<String> linkProblems) {

  /** One readiness check. */
  public record Check(String name, boolean passed, String detail) {}

  public Readiness {
    checks = List.copyOf(checks);
    linkProblems = List.copyOf(linkProblems);
  }

  public boolean isReady() {
    return checks.stream().allMatch(Check::passed);
  }
}
