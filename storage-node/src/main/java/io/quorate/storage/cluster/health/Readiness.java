package io.quorate.storage.cluster.health;

import java.util.List;

/**
 * Whether this node is ready for requests, and if not, why.
 *
 * @param checks in the order in which they pass during startup
 */
public record Readiness(List<Check> checks) {

  /** One readiness check. */
  public record Check(String name, boolean passed, String detail) {}

  public Readiness {
    checks = List.copyOf(checks);
  }

  public boolean isReady() {
    return checks.stream().allMatch(Check::passed);
  }
}
