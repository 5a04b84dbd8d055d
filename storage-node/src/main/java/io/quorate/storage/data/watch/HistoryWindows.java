package io.quorate.storage.data.watch;

import io.quorate.storage.data.apply.state.StateView;

/** The tenants' own limits on how far back they read. For any thread. */
public interface HistoryWindows {
  /**
   * A tenant's oldest readable revision; may be 0 if that is not above {@code revision}.
   *
   * @throws io.quorate.storage.data.mvcc.RevisionException if a compaction overtakes the search
   */
  long oldestReadable(StateView view, int tenantId, long revision);
}
