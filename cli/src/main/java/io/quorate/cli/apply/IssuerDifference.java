package io.quorate.cli.apply;

import io.quorate.client.admin.IssuerInfo.Grant;
import io.quorate.proto.admin.ApiJson;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What a run changes in an issuer. The order and grouping of grants make no difference. Pure.
 *
 * @param before null for an issuer that is created
 * @param after null for an issuer that is deleted; only its settings count
 * @param removed grants with one role each, as are those of {@code added}
 */
record IssuerDifference(
    @Nullable IssuerDefinition before,
    @Nullable IssuerDefinition after,
    List<Grant> removed,
    List<Grant> added) {
  // A request has at most 64 KiB, and a list in it 1,000 items.
  private static final int BATCH_BYTES = 56 << 10;
  private static final int BATCH_GRANTS = 1_000;

  /**
   * Without pruning, only a claim's value that the files have for a tenant can lose roles there.
   */
  static IssuerDifference of(
      @Nullable IssuerDefinition current, IssuerDefinition wanted, boolean prunes) {
    List<Grant> granted = current == null ? List.of() : current.grants();
    Set<Grant> holders =
        wanted.grants().stream().map(IssuerDifference::holder).collect(Collectors.toSet());
    List<Grant> removed =
        Grant.missing(Grant.missing(granted, wanted.grants()), wanted.keptGrants()).stream()
            .filter(grant -> prunes || holders.contains(holder(grant)))
            .toList();
    return new IssuerDifference(
        current, wanted.withClaimOf(current), removed, Grant.missing(wanted.grants(), granted));
  }

  static IssuerDifference deleting(IssuerDefinition current) {
    return new IssuerDifference(
        current, null, Grant.missing(current.grants(), List.of()), List.of());
  }

  boolean changesSettings() {
    return before == null || after == null || !before.settings().equals(after.settings());
  }

  boolean isEmpty() {
    return !changesSettings() && removed.isEmpty() && added.isEmpty();
  }

  /** The current grants that stay. */
  List<Grant> kept() {
    return before == null ? List.of() : Grant.missing(before.grants(), removed);
  }

  /** Only these removals. */
  IssuerDifference only(List<Grant> removals) {
    return new IssuerDifference(before, before, removals, List.of());
  }

  /** What remains after these removals. */
  IssuerDifference without(List<Grant> removals) {
    return new IssuerDifference(
        before == null ? null : before.with(Grant.missing(before.grants(), removals), List.of()),
        after,
        Grant.missing(removed, removals),
        added);
  }

  /** The part of a difference that fits into one request. */
  record Batch(List<Grant> removed, boolean hasSettings, List<Grant> added) {}

  /**
   * The removals, the settings and the additions, in this order. So after an interruption, neither
   * provider of a changed URL has a grant that was not meant for it.
   */
  List<Batch> batches() {
    List<Batch> batches = new ArrayList<>();
    List<Grant> removals = united(removed);
    List<Grant> all = Stream.concat(removals.stream(), united(added).stream()).toList();
    boolean needsSettings = changesSettings();
    int from = 0;
    do {
      int to = from;
      for (int bytes = 0; to < all.size() && to - from < BATCH_GRANTS; to++) {
        bytes += ApiJson.encode(all.get(to)).size() + 1;
        if (bytes > BATCH_BYTES && to > from) {
          break;
        }
      }
      int middle = Math.max(from, Math.min(to, removals.size()));
      boolean hasSettings = needsSettings && to >= removals.size();
      batches.add(new Batch(all.subList(from, middle), hasSettings, all.subList(middle, to)));
      needsSettings &= !hasSettings;
      from = to;
    } while (from < all.size());
    return batches;
  }

  private static List<Grant> united(List<Grant> grants) {
    Map<Grant, List<String>> roles = new LinkedHashMap<>();
    grants.forEach(grant ->
        roles.computeIfAbsent(holder(grant), none -> new ArrayList<>()).addAll(grant.roles()));
    List<Grant> united = new ArrayList<>();
    roles.forEach((of, all) -> united.add(new Grant(of.claim(), of.value(), of.tenant(), all)));
    return united;
  }

  private static Grant holder(Grant grant) {
    return new Grant(grant.claim(), grant.value(), grant.tenant(), List.of());
  }
}
