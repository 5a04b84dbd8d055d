package io.quorate.system.fault.recovery;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;

/** The steps of one sequence, which its seed decides. */
record RecoveryPlan(List<Round> rounds) {
  /** What happens to the cluster. */
  enum Fault {
    KILL,
    PAUSE,
    TRANSFER,
    RESTART_ALL,
    KILL_ALL,
    ROLL_BACK_ONE_DISK,
    UNMOUNT_STORE,
    ROLL_BACK_ALL_DISKS,
    CLONE,
    LOSE_QUORUM,
    LOSE_CLUSTER
  }

  /** What a user does afterwards. */
  enum Action {
    BACK_UP,
    RESTORE,
    RESTORE_AT,
    RESTORE_LATEST,
    RESTORE_IN_PLACE,
    REVERT,
    SCAN_BEFORE,
    SNAPSHOT_SCAN
  }

  record Round(Fault fault, List<Action> actions) {}

  /** The slow faults. Consecutive seeds take turns, so a few sequences have them all. */
  static final List<Fault> DISASTERS =
      List.of(
          Fault.UNMOUNT_STORE,
          Fault.ROLL_BACK_ALL_DISKS,
          Fault.CLONE,
          Fault.LOSE_QUORUM,
          Fault.LOSE_CLUSTER);

  private static final List<Fault> NEED_THREE_NODES =
      List.of(Fault.TRANSFER, Fault.ROLL_BACK_ONE_DISK, Fault.CLONE, Fault.LOSE_QUORUM);

  /** One disaster and two other faults in a random order, of which one can be a disaster too. */
  static RecoveryPlan of(long seed) {
    // The first numbers of Random hardly differ between consecutive seeds.
    Random random = new Random(new SplittableRandom(seed).nextLong());
    List<Fault> all = List.of(Fault.values());
    List<Fault> ordinary = all.stream().filter(fault -> !DISASTERS.contains(fault)).toList();
    List<Fault> faults = new ArrayList<>();
    do {
      faults.clear();
      faults.add(DISASTERS.get(Math.floorMod(seed, DISASTERS.size())));
      faults.add(pick(ordinary, random));
      faults.add(pick(all, random));
      Collections.shuffle(faults, random);
    } while (!isPossible(faults));
    List<Round> rounds = new ArrayList<>();
    for (Fault fault : faults) {
      List<Action> actions = new ArrayList<>(List.of(Action.values()));
      actions.remove(Action.RESTORE_AT);
      Collections.shuffle(actions, random);
      // Every fault is a risk to the archive, so a restore at a time follows each.
      actions.add(random.nextInt(3), Action.RESTORE_AT);
      rounds.add(new Round(fault, List.copyOf(actions.subList(0, 3))));
    }
    return new RecoveryPlan(List.copyOf(rounds));
  }

  /** A lost quorum leaves one node, until a new cluster replaces it. */
  static boolean isPossible(List<Fault> faults) {
    boolean hasOneNode = false;
    for (Fault fault : faults) {
      if (hasOneNode && NEED_THREE_NODES.contains(fault)) {
        return false;
      }
      hasOneNode = fault == Fault.LOSE_QUORUM || (hasOneNode && fault != Fault.LOSE_CLUSTER);
    }
    return true;
  }

  static <T> T pick(List<T> choices, Random random) {
    return choices.get(random.nextInt(choices.size()));
  }
}
