package io.quorate.storage.catalog;

import com.google.protobuf.InvalidProtocolBufferException;
import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.ClusterRecord;
import io.quorate.internal.v1.GroupRecord;
import io.quorate.internal.v1.IssuerRecord;
import io.quorate.internal.v1.JobRecord;
import io.quorate.internal.v1.NodeRecord;
import io.quorate.internal.v1.RemovedTenant;
import io.quorate.internal.v1.RevocationRecord;
import io.quorate.internal.v1.RoleRecord;
import io.quorate.internal.v1.ShardRangeRecord;
import io.quorate.internal.v1.SigningKeyRecord;
import io.quorate.internal.v1.TenantRecord;
import io.quorate.proto.bytes.ByteReader;
import io.quorate.proto.bytes.MalformedException;
import io.quorate.proto.catalog.CatalogKeys;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The catalog as of one revision of group {@code meta}: the view that is pushed to nodes and
 * gateways, and each record's mod revision for guarded changes. Immutable.
 */
public record CatalogContent(CatalogView view, Map<String, Long> modRevisions) {
  /**
   * Parses all records. A parse failure is a broken invariant: only this version or an older one
   * has written them.
   */
  public static CatalogContent of(long revision, List<CatalogRecord> records) {
    CatalogView.Builder view = CatalogView.newBuilder().setRevision(revision);
    Map<String, Long> modRevisions = new HashMap<>();
    for (CatalogRecord record : records) {
      modRevisions.put(record.key(), record.modRevision());
      try {
        add(record, view);
      } catch (InvalidProtocolBufferException | MalformedException e) {
        throw new IllegalStateException("catalog record " + record.key() + " is damaged", e);
      }
    }
    return new CatalogContent(view.build(), Map.copyOf(modRevisions));
  }

  private static void add(CatalogRecord record, CatalogView.Builder view)
      throws InvalidProtocolBufferException {
    String key = record.key();
    byte[] value = record.value();
    if (key.equals(CatalogKeys.CLUSTER)) {
      view.setCluster(ClusterRecord.parseFrom(value));
    } else if (key.equals(CatalogKeys.EPOCH)) {
      ByteReader epoch = new ByteReader(value);
      view.setEpoch(epoch.i64());
      epoch.end();
    } else if (key.startsWith(CatalogKeys.NODES)) {
      view.addNodes(NodeRecord.parseFrom(value));
    } else if (key.startsWith(CatalogKeys.GROUPS)) {
      view.addGroups(GroupRecord.parseFrom(value));
    } else if (key.startsWith(CatalogKeys.TENANTS)) {
      view.addTenants(TenantRecord.parseFrom(value));
    } else if (key.startsWith(CatalogKeys.ROUTES)) {
      view.addRoutes(ShardRangeRecord.parseFrom(value));
    } else if (key.startsWith(CatalogKeys.ROLES)) {
      view.addRoles(RoleRecord.parseFrom(value));
    } else if (key.startsWith(CatalogKeys.REMOVED_TENANTS)) {
      view.addRemovedTenants(RemovedTenant.parseFrom(value));
    } else if (key.startsWith(CatalogKeys.SIGNING_KEYS)) {
      view.addSigningKeys(SigningKeyRecord.parseFrom(value));
    } else if (key.startsWith(CatalogKeys.ISSUERS)) {
      view.addIssuers(IssuerRecord.parseFrom(value));
    } else if (key.startsWith(CatalogKeys.RUNNING_JOBS)) {
      view.addJobs(JobRecord.parseFrom(value));
    } else if (key.startsWith(CatalogKeys.REVOCATIONS)) {
      view.addRevocations(RevocationRecord.parseFrom(value));
    }
    // Users are left out on purpose: password hashes only leave meta on a lookup.
  }

  /** Whether the cluster has not been bootstrapped yet. */
  public boolean isEmpty() {
    return !view.hasCluster();
  }

  /** The mod revision of a record, 0 when it is absent: what a guard compares. */
  long modRevision(String key) {
    return modRevisions.getOrDefault(key, 0L);
  }
}
