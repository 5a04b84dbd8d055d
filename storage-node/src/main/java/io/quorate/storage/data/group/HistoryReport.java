package io.quorate.storage.data.group;

import io.quorate.storage.data.apply.state.StateView;
import io.quorate.storage.data.apply.state.TimeMark;
import io.quorate.storage.data.mvcc.Keyspaces;
import io.quorate.storage.data.mvcc.RevisionException;
import io.quorate.storage.data.mvcc.Version;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The size and reach of one replica's history.
 *
 * @param bytes of all versions that are not compacted
 * @param tenants those with the most bytes, and always tenant 0, the group's own records
 */
public record HistoryReport(long bytes, long limitBytes, List<TenantHistory> tenants) {
  /** Bounds the number of time series. */
  private static final int MAX_TENANTS = 20;

  /** Before the first measurement. */
  public static final HistoryReport EMPTY =
      new HistoryReport(0, 0, List.of(new TenantHistory(0, 0, 0, 0)));

  /**
   * One tenant's history in the group.
   *
   * @param compactRevision the oldest revision that is kept
   * @param startMs the Unix time of the last mark at that revision; 0 if there is none
   */
  public record TenantHistory(int tenantId, long bytes, long compactRevision, long startMs) {}

  static HistoryReport of(StateView view, HistoryShares shares, long limitBytes) {
    Map<Integer, Long> bytes = new TreeMap<>(Map.of(0, 0L));
    shares.bytes().forEach((id, used) -> bytes.merge(Keyspaces.tenantOf(id), used, Long::sum));
    Comparator<Map.Entry<Integer, Long>> ownThenLargest =
        Comparator.comparingLong(entry -> entry.getKey() == 0 ? Long.MIN_VALUE : -entry.getValue());
    List<TenantHistory> tenants =
        bytes.entrySet().stream()
            .sorted(ownThenLargest)
            .limit(1 + MAX_TENANTS)
            .map(entry -> tenant(view, entry.getKey(), entry.getValue()))
            .toList();
    return new HistoryReport(shares.totalBytes(), limitBytes, tenants);
  }

  /** Measures one tenant's history now; empty if a compaction overtakes the measurement. Blocks. */
  public static Optional<TenantHistory> measure(Group group, int tenantId) {
    try (StateView view = group.machine().view()) {
      HistoryShares shares = new HistoryShares(view.historyUsage(), view.compactRevisions());
      long bytes = shares.bytes().getOrDefault(Keyspaces.ofTenant(tenantId), 0L);
      return Optional.of(tenant(view, tenantId, bytes));
    } catch (RevisionException e) {
      return Optional.empty();
    }
  }

  private static TenantHistory tenant(StateView view, int tenantId, long bytes) {
    long revision = view.compactRevision(tenantId);
    Version mark = view.get(TimeMark.storeKey(), revision);
    long startMs = mark == null ? 0 : TimeMark.read(mark.value()).wallMs();
    return new TenantHistory(tenantId, bytes, revision, startMs);
  }
}
