package io.quorate.system.fault.planted;

import io.quorate.system.fault.planted.agent.Plant;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/**
 * A scenario with the bugs that it must expose.
 *
 * @param fault the name, by which {@code -Dplanted.only} selects it
 */
record ScenarioCase(String fault, Scenario scenario, List<Proof> proofs) {

  /**
   * A bug, and the detector that must find it.
   *
   * @param bugs more than one where a first mistake is caught by the servers unless a second one
   *     was made
   */
  record Proof(Set<Plant> bugs, Detector judge) {}

  static ScenarioCase of(String fault, Scenario scenario, Proof... proofs) {
    return new ScenarioCase(fault, scenario, List.of(proofs));
  }

  static Proof by(Detector judge, Plant first, Plant... others) {
    return new Proof(EnumSet.of(first, others), judge);
  }
}
