package io.quorate.system.fault.inject;

import io.quorate.system.harness.AdminApi;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Keeps a node down until the others have truncated their logs beyond its last entry, so that it
 * must install snapshots when it returns.
 */
final class Lagging implements Fault {
  private final FaultContext context;
  private final Map<String, Long> indexes = new HashMap<>();
  private String victim = "";

  Lagging(FaultContext context) {
    this.context = context;
  }

  @Override
  public String inject() throws Exception {
    victim = context.takeFollower();
    for (AdminApi.Group group : context.dataGroups()) {
      indexes.put(group.groupId(), group.member(victim).appliedIndex());
    }
    context.cluster().kill(victim);
    return victim + " at " + indexes;
  }

  @Override
  public String heal() throws Exception {
    List<String> others = new ArrayList<>(context.cluster().nodeIds());
    others.remove(victim);
    // The log is kept back to the snapshot before the newest.
    Snapshots.make(context, others);
    Snapshots.make(context, others);
    Map<String, Long> begins = new HashMap<>();
    for (AdminApi.Group group : context.dataGroups()) {
      begins.put(group.groupId(), group.logFirstIndex());
    }
    context.cluster().process(victim).restart();
    context.release(victim);
    long installs =
        begins.entrySet().stream()
            .filter(entry -> entry.getValue() > indexes.getOrDefault(entry.getKey(), 0L) + 1)
            .count();
    return installs + " snapshots to install, logs begin at " + begins;
  }
}
