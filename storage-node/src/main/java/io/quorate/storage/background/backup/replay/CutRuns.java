package io.quorate.storage.background.backup.replay;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.quorate.internal.v1.ArchivedMove;
import io.quorate.storage.background.backup.archive.ChangeArchive;
import io.quorate.storage.background.backup.archive.Segment;
import io.quorate.storage.data.mvcc.MvccStores.Row;
import java.io.IOException;
import java.util.HashSet;
import java.util.Set;

/**
 * A cache of {@link SegmentRuns}, so that surveys read each segment of {@code meta} once.
 * Thread-safe; blocks.
 */
public final class CutRuns {
  private static final int CACHE_BYTES = 32 << 20;

  private final Cache<Segment, SegmentRuns> summaries =
      Caffeine.newBuilder()
          .maximumWeight(CACHE_BYTES)
          .weigher((Segment segment, SegmentRuns summary) -> summary.heapBytes())
          .executor(Runnable::run)
          .build();

  /**
   * The tenants that were moved, or had cuts of their own, since a time. Any two other tenants that
   * a backup has in the same groups can be restored to the same times.
   */
  public Set<Integer> exceptionalTenants(ChangeArchive meta, long fromMs) throws IOException {
    Set<Integer> tenants = new HashSet<>();
    for (Segment segment : meta.list(fromMs).segments()) {
      SegmentRuns summary = of(meta, segment);
      tenants.addAll(summary.byTenant().keySet());
      tenants.addAll(summary.moved());
    }
    return tenants;
  }

  SegmentRuns of(ChangeArchive meta, Segment segment) throws IOException {
    SegmentRuns known = summaries.getIfPresent(segment);
    if (known == null) {
      Set<Integer> moved = new HashSet<>();
      for (Row move : meta.changesOf(ChangeArchive.moveKey(), segment).values()) {
        moved.add(ArchivedMove.parseFrom(move.versions().get(0).value()).getMove().getTenantId());
      }
      known = SegmentRuns.of(RecordedCut.read(meta, segment), Set.copyOf(moved));
      summaries.put(segment, known);
    }
    return known;
  }
}
