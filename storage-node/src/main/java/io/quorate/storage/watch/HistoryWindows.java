package io.quorate.storage.watch;

import io.quorate.storage.apply.StateView;

/** The tenants' own limits on how far back they read. For any thread. */
public interface HistoryWindows {
  /**
   * A tenant's oldest readable revision; may be 0 if that is not above {@code revision}.
   *
   * @throws io.quorate.storage.mvcc.RevisionException if a compaction overtakes the search
   */
  long oldestReadable(StateView view, int tenantId, long revision);
}
