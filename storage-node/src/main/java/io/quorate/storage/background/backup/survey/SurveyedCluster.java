package io.quorate.storage.background.backup.survey;

import io.quorate.internal.v1.HistoryPoint;
import io.quorate.internal.v1.TenantRecord;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * What a survey knows about the cluster. All of it is read before the store is listed.
 *
 * @param ownHistory the point of {@code meta} that the cluster has archived last
 * @param archivedRevisions by group, where its leader says that its archive ends
 */
public record SurveyedCluster(
    String clusterId,
    List<TenantRecord> tenants,
    boolean isArchiving,
    Optional<HistoryPoint> ownHistory,
    Map<String, Long> archivedRevisions,
    long nowMs) {}
