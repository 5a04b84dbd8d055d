package io.quorate.storage.data.apply.handover;

import io.quorate.storage.data.apply.state.MoveState;
import io.quorate.storage.data.apply.state.StateView;
import io.quorate.storage.data.apply.state.StoreKeys;
import io.quorate.storage.data.mvcc.Version;
import java.util.HashMap;
import java.util.Map;

/**
 * Recognizes the changes with which moves have staged or dropped rows. They are not changes of a
 * tenant's keys, so the archive leaves them out. Not thread-safe; valid while the view is open.
 */
public final class MovedRows {
  private final StateView view;
  private final Map<Integer, Known> byTenant = new HashMap<>();

  /** A tenant's state before each of the changes up to a revision. */
  private record Known(MoveState state, long upTo) {}

  public MovedRows(StateView view) {
    this.view = view;
  }

  /** Whether a move has made a change. Revisions must not fall between calls. */
  public boolean contains(byte[] storeKey, long revision) {
    int tenantId = StoreKeys.tenantOf(storeKey);
    Known known = byTenant.get(tenantId);
    if (known == null || known.upTo() < revision) {
      known = before(tenantId, revision);
      byTenant.put(tenantId, known);
    }
    return known.state().hides(StoreKeys.shardOf(storeKey));
  }

  private Known before(int tenantId, long revision) {
    byte[] key = MoveState.storeKey(tenantId);
    Version then = view.get(key, revision - 1);
    boolean changesLater =
        view.isSupersededAfter(key, revision - 1)
            || (then == null && view.get(key, view.position().revision()) != null);
    return new Known(
        then == null ? MoveState.NONE : MoveState.read(tenantId, then.value()),
        changesLater ? revision : Long.MAX_VALUE);
  }
}
