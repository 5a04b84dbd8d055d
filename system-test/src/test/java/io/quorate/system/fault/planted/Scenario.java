package io.quorate.system.fault.planted;

import io.quorate.system.fault.planted.agent.Plant;
import java.util.Random;
import java.util.Set;

/** A workload with faults that exposes certain bugs. Without a bug, it must find nothing. */
interface Scenario {

  /**
   * Runs once; leaves the cluster whole, with nothing armed.
   *
   * @param run makes the keys of this run its own
   * @param bugs armed for as long as the workload and the faults last; none for a control
   */
  Findings run(PlantedCluster planted, String run, Set<Plant> bugs, Random random) throws Exception;
}
