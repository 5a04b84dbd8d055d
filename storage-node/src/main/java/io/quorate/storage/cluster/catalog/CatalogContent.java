package io.quorate.storage.cluster.catalog;

import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.ClusterRecord;
import io.quorate.model.catalog.CatalogKeys;
import io.quorate.model.catalog.CatalogList;
import io.quorate.model.catalog.TenantDirectory;
import io.quorate.model.sharing.SharedMap;
import io.quorate.proto.bytes.ByteReader;
import io.quorate.proto.bytes.MalformedException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * The catalog as of one revision of group {@code meta}: the view that is pushed to nodes and
 * gateways, and each record's mod revision for guarded changes. It advances by the group's history,
 * and keeps the records that have not changed. Immutable.
 *
 * @param names by prefix, the sorted names of the records of the view's list
 * @param checkedRevision the view has all changes up to this revision. Its own revision is that of
 *     the last of them
 */
public record CatalogContent(
    TenantDirectory tenants,
    Map<String, List<String>> names,
    SharedMap<String, Long> modRevisions,
    long checkedRevision) {
  public static final CatalogContent EMPTY =
      new CatalogContent(TenantDirectory.EMPTY, Map.of(), SharedMap.copyOf(Map.of()), -1);

  public static CatalogContent of(long revision, List<CatalogRecord> records) {
    NavigableMap<String, Optional<CatalogRecord>> all = new TreeMap<>();
    records.forEach(record -> all.put(record.key(), Optional.of(record)));
    return EMPTY.with(all, revision, revision);
  }

  /**
   * The content after some changes.
   *
   * @param changes by name; empty for a deleted record
   * @param revision of the last of them
   * @param checked up to which there are no others
   */
  public CatalogContent with(
      NavigableMap<String, Optional<CatalogRecord>> changes, long revision, long checked) {
    if (changes.isEmpty()) {
      return new CatalogContent(tenants, names, modRevisions, checked);
    }
    CatalogView.Builder view = view().toBuilder().setRevision(revision);
    changes
        .getOrDefault(CatalogKeys.CLUSTER, Optional.empty())
        .ifPresent(record -> view.setCluster(record.parse(ClusterRecord.parser())));
    changes
        .getOrDefault(CatalogKeys.EPOCH, Optional.empty())
        .ifPresent(record -> view.setEpoch(epoch(record)));
    Map<String, List<String>> nextNames = new HashMap<>(names);
    for (CatalogList<?> list : CatalogList.ALL) {
      Map<String, Optional<CatalogRecord>> ofList =
          changes.subMap(list.prefix(), list.prefix() + Character.MAX_VALUE);
      if (!ofList.isEmpty()) {
        nextNames.put(list.prefix(), update(list, ofList, view));
      }
    }

    Map<String, Long> revisions =
        changes.values().stream()
            .flatMap(Optional::stream)
            .collect(Collectors.toMap(CatalogRecord::key, CatalogRecord::modRevision));
    return new CatalogContent(
        tenants.next(view.build()),
        nextNames,
        modRevisions.with(changes.keySet(), revisions),
        checked);
  }

  /** Changes a list of the view, and returns the names of its records. */
  private <T> List<String> update(
      CatalogList<T> list, Map<String, Optional<CatalogRecord>> changes, CatalogView.Builder view) {
    List<String> sorted = new ArrayList<>(names.getOrDefault(list.prefix(), List.of()));
    changes.forEach((name, record) -> {
      int found = Collections.binarySearch(sorted, name);
      int index = found < 0 ? -found - 1 : found;
      if (found >= 0) {
        sorted.remove(index);
        list.remove().accept(view, index);
      }
      if (record.isPresent()) {
        sorted.add(index, name);
        list.insert().at(view, index, record.get().parse(list.parser()));
      }
    });
    return sorted;
  }

  private static long epoch(CatalogRecord record) {
    try {
      ByteReader in = new ByteReader(record.value());
      long epoch = in.i64();
      in.end();
      return epoch;
    } catch (MalformedException e) {
      throw record.damaged(e);
    }
  }

  public CatalogView view() {
    return tenants.view();
  }

  /** Whether the cluster has not been bootstrapped yet. */
  public boolean isEmpty() {
    return !view().hasCluster();
  }

  /** The mod revision of a record, 0 when it is absent: what a guard compares. */
  long modRevision(String key) {
    return modRevisions.getOrDefault(key, 0L);
  }
}
