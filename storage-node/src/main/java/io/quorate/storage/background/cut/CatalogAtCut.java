package io.quorate.storage.background.cut;

import io.quorate.internal.v1.CatalogPoint;
import io.quorate.internal.v1.CutRecord;
import io.quorate.internal.v1.JobRecord;
import io.quorate.model.catalog.CatalogKeys;
import io.quorate.model.job.BackupJob;
import io.quorate.proto.key.KeyPrefix;
import io.quorate.storage.cluster.catalog.CatalogRecord;
import io.quorate.storage.data.apply.state.TimeMark;
import io.quorate.storage.data.group.OwnKeys;
import io.quorate.storage.data.mvcc.MvccStore.KeyRange;
import java.util.List;
import java.util.stream.Stream;

/**
 * The state of the catalog just before a periodic cut, from which a cluster restore takes its
 * tenants and users. So it is never newer than the keys.
 *
 * @param dataGroups the groups that exist in that state
 */
record CatalogAtCut(CatalogPoint point, List<String> dataGroups) {
  private static final List<KeyRange> RESTORED = OwnKeys.ranges(CatalogKeys.RESTORED);

  static CatalogAtCut read(OwnKeys meta) {
    CatalogPoint.Builder point = CatalogPoint.newBuilder();
    point
        .getPointBuilder()
        .setRevision(meta.revision())
        .setHistoryId(TimeMark.historyIdAt(meta.view(), meta.revision()));
    list(meta, CatalogKeys.RUNNING_JOBS)
        .flatMap(job -> BackupJob.filledTenant(job.parse(JobRecord.parser())).stream())
        .forEach(tenant -> point.addRestoringTenants(tenant.getTenantId()));
    List<String> dataGroups =
        list(meta, CatalogKeys.GROUPS)
            .map(group -> group.key().substring(CatalogKeys.GROUPS.length()))
            .filter(groupId -> !groupId.equals(CatalogKeys.GROUP))
            .toList();
    return new CatalogAtCut(point.build(), dataGroups);
  }

  /** Whether a restore may get other records from this state than from an earlier one. */
  boolean mayDifferFrom(CatalogPoint earlier, OwnKeys meta) {
    return !earlier.getRestoringTenantsList().equals(point.getRestoringTenantsList())
        || meta.view().mayHaveChanged(RESTORED, earlier.getPoint().getRevision());
  }

  /** Whether a restore would now get other records. */
  boolean isOutdated(OwnKeys meta) {
    return meta.view().mayHaveChanged(RESTORED, point.getPoint().getRevision());
  }

  CutRecord.Builder addTo(CutRecord.Builder record) {
    return record
        .setCatalog(point)
        .setIsPartial(!record.getCut().getGroupsMap().keySet().containsAll(dataGroups));
  }

  /** The catalog's rules bound the numbers of groups and of running jobs. */
  private static Stream<CatalogRecord> list(OwnKeys meta, String prefix) {
    byte[] start = CatalogKeys.bytes(prefix);
    return meta.list(start, KeyPrefix.end(start), Integer.MAX_VALUE).stream()
        .map(CatalogRecord::of);
  }
}
