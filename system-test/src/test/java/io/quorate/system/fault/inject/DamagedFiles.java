package io.quorate.system.fault.inject;

import io.quorate.system.fault.damage.FileDamage;
import io.quorate.system.fault.damage.NodeFiles;
import io.quorate.system.harness.AdminApi;
import io.quorate.system.harness.LostStores;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** A node that is down finds some of its files damaged when it starts again. */
final class DamagedFiles implements Fault {

  /** Which files of a group. */
  interface Choice {
    List<Path> of(NodeFiles files, String group) throws IOException;
  }

  private final FaultContext context;
  private final boolean isCleanStop;
  private final Choice choice;
  private String victim = "";

  private DamagedFiles(FaultContext context, boolean isCleanStop, Choice choice) {
    this.context = context;
    this.isCleanStop = isCleanStop;
    this.choice = choice;
  }

  /** A clean stop leaves stores that the next start uses without reading them first. */
  static DamagedFiles stores(FaultContext context) {
    return new DamagedFiles(context, true, NodeFiles::store);
  }

  /** Snapshots are only used when the stores are not, as after a reboot. */
  static DamagedFiles snapshots(FaultContext context) {
    return new DamagedFiles(context, false, NodeFiles::snapshot);
  }

  @Override
  public String inject() throws Exception {
    victim = context.takeFollower();
    List<AdminApi.Group> groups = context.dataGroups();
    if (isCleanStop) {
      context.cluster().process(victim).terminate();
    } else {
      Snapshots.make(context, List.of(victim));
      context.cluster().kill(victim);
      LostStores.simulate(context.cluster().dataOf(victim));
    }
    NodeFiles files = new NodeFiles(context.cluster().dataOf(victim));
    List<String> done = new ArrayList<>();
    for (AdminApi.Group group : groups) {
      List<Path> used = new ArrayList<>();
      for (Path file : choice.of(files, group.groupId())) {
        if (FileDamage.usedBytes(file) > 0) {
          used.add(file);
        }
      }
      if (!used.isEmpty()) {
        FileDamage.Kind[] kinds = FileDamage.Kind.values();
        FileDamage.Kind kind = kinds[context.random().nextInt(kinds.length)];
        done.add(FileDamage.apply(kind, context.pick(used), context.random()));
      }
    }
    return victim + ": " + done;
  }

  @Override
  public String heal() throws Exception {
    context.cluster().process(victim).restart(Map.of("QUORATE_REPAIR_MAX_PER_DAY", "100"));
    context.release(victim);
    return "";
  }
}
