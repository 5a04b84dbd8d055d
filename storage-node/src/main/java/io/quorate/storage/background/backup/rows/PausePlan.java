package io.quorate.storage.background.backup.rows;

import io.quorate.model.kv.RevertEffect;
import io.quorate.proto.error.ErrorCode;
import io.quorate.storage.data.apply.state.StateView;
import io.quorate.storage.data.group.Group;
import io.quorate.storage.data.mvcc.Version;
import java.util.HashMap;
import java.util.Map;

/**
 * Checks a group's share of a revert or a restore in place before the job pauses its tenant, so
 * that a pause has only writes that can succeed. Valid while the view is open; not thread-safe.
 */
public final class PausePlan {
  /** A write goes to the log, the tree and the history, and a rollback writes the old value so. */
  private static final int COPIES = 3;

  private static final int ROW_BYTES = 100;

  private final Group group;
  private final StateView view;
  private final boolean areControllersStopped;
  private final Map<Integer, ControllerFence> controllers = new HashMap<>();
  private long bytes;

  /**
   * @param areControllersStopped as the user has confirmed
   */
  public PausePlan(Group group, StateView view, boolean areControllersStopped) {
    this.group = group;
    this.view = view;
    this.areControllersStopped = areControllersStopped;
  }

  public void add(KeyDifference key) {
    if (key.effect() == RevertEffect.SKIP) {
      return;
    }
    bytes += ROW_BYTES + key.bytes();
    Version wanted = key.wanted();
    Version replaced = key.replaced();
    int tenantId = key.shard().tenantId();
    if (!areControllersStopped
        && group.machine().tenantRevision(tenantId).isTracked()
        && wanted != null
        && wanted.leaseId() == 0
        && (replaced == null || replaced.createRevision() != wanted.createRevision())) {
      controllers.computeIfAbsent(tenantId, id -> new ControllerFence(view, id)).returns(key.key());
    }
  }

  /**
   * Returns how long the pause must last at least.
   *
   * @param groups how many the job writes to; they may share their disks
   * @throws io.quorate.proto.error.QuorateException PRECONDITION_FAILED
   */
  public long check(int groups) {
    requireSpace(group, bytes * groups);
    return controllers.values().stream()
        .mapToLong(fence -> fence.leastPauseMs(group.clock().wallMs()))
        .max()
        .orElse(0);
  }

  /** Fails unless every replica can store the changes of so many bytes, and their rollback. */
  public static void requireSpace(Group group, long bytes) {
    long available = Math.max(0, group.spaceForJobs());
    if (COPIES * bytes > available) {
      throw ErrorCode.PRECONDITION_FAILED.error(
          "the change and its rollback need %s bytes on each replica's disk, and one has %s above its reserve; free some space, change fewer keys at once, or give up the single step with --online"
              .formatted(COPIES * bytes, available));
    }
  }
}
