package io.quorate.storage.control.admin.transaction;

import static io.quorate.storage.control.admin.transaction.AdminErrors.notFound;

import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import io.quorate.internal.v1.Actor;
import io.quorate.internal.v1.AuditRecord;
import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.ClusterRecord;
import io.quorate.internal.v1.GroupRecord;
import io.quorate.internal.v1.JobRecord;
import io.quorate.internal.v1.NodeRecord;
import io.quorate.internal.v1.RoleRecord;
import io.quorate.internal.v1.ShardRangeRecord;
import io.quorate.internal.v1.TenantRecord;
import io.quorate.model.catalog.CatalogKeys;
import io.quorate.model.catalog.Memberships;
import io.quorate.model.catalog.TenantDirectory;
import io.quorate.model.job.Claims;
import io.quorate.model.placement.GroupChoice;
import io.quorate.proto.error.QuorateException;
import io.quorate.runtime.clock.ClusterTime;
import io.quorate.storage.cluster.catalog.CatalogRecord;
import io.quorate.storage.data.command.Command.CatalogUpdate;
import io.quorate.storage.data.command.Command.Guard;
import io.quorate.storage.data.command.Command.Mutation;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/**
 * An optimistic transaction on the catalog. It reads its own writes, and each record read by name
 * becomes a guard: if that record changes before the transaction is applied, nothing is written and
 * the change is planned again.
 *
 * <p>Listings add no guards. They need none: every audited change reads and writes the audit log's
 * head, so of two changes planned on the same state one fails. Unaudited changes, such as session
 * renewals, depend only on records read by name. Not thread-safe.
 */
public final class CatalogTransaction {
  // Every node and gateway holds all of these in memory.
  public static final int MAX_TENANTS = 10_000;
  public static final int MAX_GROUPS = 1_000;
  public static final int MAX_NODES = 1_000;

  /** Never reached: reverts are limited, and each other job has groups or nodes of its own. */
  private static final int MAX_RUNNING_JOBS = 10_000;

  private final CatalogReader reader;
  private final ClusterTime time;
  private final AuditRecord.Builder audit;
  private final List<AuditRecord> laterLines = new ArrayList<>();
  private final Map<List<String>, List<CatalogRecord>> wholeListings = new HashMap<>();
  private final Map<String, Long> guards = new TreeMap<>();
  private final NavigableMap<String, Optional<byte[]>> writes = new TreeMap<>();

  /**
   * Begins a transaction on the reader's state of the catalog.
   *
   * @param nowMs a time that is not in doubt
   */
  public CatalogTransaction(CatalogReader reader, long nowMs) {
    this(reader, ClusterTime.exactly(nowMs));
  }

  public CatalogTransaction(CatalogReader reader, ClusterTime time) {
    this.reader = reader;
    this.time = time;
    this.audit = AuditRecord.newBuilder().setTimeMs(time.nowMs());
  }

  public long nowMs() {
    return time.nowMs();
  }

  public ClusterTime time() {
    return time;
  }

  /** The change's audit record, which is logged even if the change is rejected. */
  public AuditRecord.Builder audit() {
    return audit;
  }

  /** Names the change in its audit line. Comes first, before anything can reject the change. */
  public AuditRecord.Builder describe(String action, String target) {
    return audit.setAction(action).setTarget(target);
  }

  /** Adds an audit line that follows the change's own, unless the change is rejected. */
  public void auditLater(AuditRecord line) {
    laterLines.add(line);
  }

  public List<AuditRecord> laterLines() {
    return List.copyOf(laterLines);
  }

  public Actor actor() {
    return audit.getActor();
  }

  public void detail(String name, String value) {
    audit.addDetailsBuilder().setName(name).setValue(value);
  }

  /**
   * Audits a value, and if it has changed also the previous one, as {@code old_NAME}. An empty text
   * is no value.
   */
  public void change(String name, String before, String after) {
    if (!after.isEmpty()) {
      detail(name, after);
    }
    if (!before.isEmpty() && !before.equals(after)) {
      detail("old_" + name, before);
    }
  }

  /** A record; empty when it is absent. */
  public <T> Optional<T> get(String name, Parser<T> parser) {
    return getBytes(name).map(bytes -> new CatalogRecord(name, bytes, 0).parse(parser));
  }

  /**
   * Reads a record that must exist.
   *
   * @param what the kind of record, for the error message
   * @throws QuorateException NOT_FOUND
   */
  public <T> T require(String name, Parser<T> parser, String what) {
    return get(name, parser).orElseThrow(() -> notFound("there is no such " + what));
  }

  public ClusterRecord cluster() {
    return get(CatalogKeys.CLUSTER, ClusterRecord.parser())
        .orElse(ClusterRecord.getDefaultInstance());
  }

  /** A tenant by its name; empty when there is none. */
  public Optional<TenantRecord> findTenant(String name) {
    return get(CatalogKeys.tenant(name), TenantRecord.parser());
  }

  public Optional<TenantRecord> findTenant(int tenantId) {
    return placement().find(tenantId).flatMap(known -> findTenant(known.getName(), tenantId));
  }

  /** Empty also if a later tenant has taken the name. */
  public Optional<TenantRecord> findTenant(String name, int tenantId) {
    return findTenant(name).filter(tenant -> tenant.getTenantId() == tenantId);
  }

  public TenantRecord tenant(String name) {
    return require(CatalogKeys.tenant(name), TenantRecord.parser(), "tenant");
  }

  public List<TenantRecord> tenants() {
    return list(CatalogKeys.TENANTS, MAX_TENANTS, TenantRecord.parser());
  }

  /** The custom roles of all tenants, without this transaction's writes. */
  public List<RoleRecord> roles() {
    return reader
        .directory()
        .map(directory -> directory.view().getRolesList())
        .orElseGet(() -> list(CatalogKeys.ROLES, Integer.MAX_VALUE, RoleRecord.parser()));
  }

  /**
   * Which tenants exist, and where their shards are, with this transaction's writes. Only that is
   * current, because it changes only with the epoch; the tenants' settings may not be.
   */
  public TenantDirectory placement() {
    long epoch = CatalogNumbers.epoch(this);
    return reader
        .directory()
        .filter(directory -> directory.view().getEpoch() == epoch)
        .orElseGet(() ->
            TenantDirectory.of(
                CatalogView.newBuilder()
                    .addAllTenants(listWritten(CatalogKeys.TENANTS, TenantRecord.parser()))
                    .addAllRoutes(listWritten(CatalogKeys.ROUTES, ShardRangeRecord.parser()))
                    .build()));
  }

  public void put(String name, MessageLite record) {
    putBytes(name, record.toByteArray());
  }

  public void put(TenantRecord tenant) {
    put(CatalogKeys.tenant(tenant.getName()), tenant);
  }

  public void put(GroupRecord group) {
    put(CatalogKeys.group(group.getGroupId()), group);
  }

  /** Writes a tenant if it has changed, and returns it. */
  public TenantRecord update(TenantRecord before, TenantRecord after) {
    if (!after.equals(before)) {
      put(after);
    }
    return after;
  }

  public List<GroupRecord> groups() {
    return list(CatalogKeys.GROUPS, MAX_GROUPS, GroupRecord.parser());
  }

  public GroupChoice groupChoice(TenantDirectory placement) {
    return new GroupChoice(placement, groups(), claims());
  }

  /** What the running jobs held before this transaction. */
  public Claims claims() {
    return new Claims(list(CatalogKeys.RUNNING_JOBS, MAX_RUNNING_JOBS, JobRecord.parser()));
  }

  /** The running jobs, with what this transaction has done to them. */
  public List<JobRecord> writtenJobs() {
    return listWritten(CatalogKeys.RUNNING_JOBS, JobRecord.parser());
  }

  public GroupRecord group(String groupId) {
    return require(CatalogKeys.group(groupId), GroupRecord.parser(), "group");
  }

  public List<ShardRangeRecord> routes(int tenantId) {
    return listWritten(CatalogKeys.routes(tenantId), ShardRangeRecord.parser());
  }

  /** All groups but {@code meta}. */
  public List<String> dataGroupIds() {
    return Memberships.dataGroupIds(groups());
  }

  public List<NodeRecord> nodes() {
    return list(CatalogKeys.NODES, MAX_NODES, NodeRecord.parser());
  }

  /** Reads a record's raw bytes, for records that are not protobuf messages. */
  public Optional<byte[]> getBytes(String name) {
    Optional<byte[]> written = writes.get(name);
    if (written != null) {
      return written;
    }
    Optional<CatalogRecord> present = reader.get(name);
    guards.put(name, present.map(CatalogRecord::modRevision).orElse(0L));
    return present.map(CatalogRecord::value);
  }

  /** Records as they were before this transaction, in the order of their names. */
  public <T> List<T> list(String prefix, int limit, Parser<T> parser) {
    return reader.list(prefix, "", limit).stream().map(record -> record.parse(parser)).toList();
  }

  /** As {@link #list}, with what this transaction has written. */
  public <T> List<T> listWritten(String prefix, Parser<T> parser) {
    return result().list(prefix, "", Integer.MAX_VALUE).stream()
        .map(record -> record.parse(parser))
        .toList();
  }

  /** Names of records as they were before this transaction, in their order. */
  public List<String> names(String prefix, int limit) {
    return reader.list(prefix, "", limit).stream().map(CatalogRecord::key).toList();
  }

  /** Writes a record that is not a protobuf message. */
  public void putBytes(String name, byte[] record) {
    guard(name);
    writes.put(name, Optional.of(record));
  }

  public void delete(String name) {
    guard(name);
    writes.put(name, Optional.empty());
  }

  /**
   * Runs a nested step atomically, with an audit line of its own. If it is rejected, rolls back its
   * writes and returns the error.
   */
  public Optional<QuorateException> attempt(Actor actor, Runnable part) {
    Map<String, Optional<byte[]>> before = new TreeMap<>(writes);
    AuditRecord line = audit.build();
    int earlierLines = laterLines.size();
    audit.clear().setTimeMs(nowMs()).setActor(actor).setResult("ok");
    try {
      part.run();
      laterLines.add(earlierLines, audit.build());
      return Optional.empty();
    } catch (QuorateException rejected) {
      writes.clear();
      writes.putAll(before);
      laterLines.subList(earlierLines, laterLines.size()).clear();
      laterLines.add(audit.setResult(rejected.code().code()).build());
      return Optional.of(rejected);
    } finally {
      audit.clear().mergeFrom(line);
    }
  }

  private void guard(String name) {
    if (!guards.containsKey(name)) {
      var _ = getBytes(name);
    }
  }

  public CatalogUpdate toCommand() {
    List<Guard> expected = new ArrayList<>(guards.size());
    guards.forEach((name, mod) -> expected.add(new Guard(CatalogKeys.bytes(name), mod)));
    List<Mutation> changes = new ArrayList<>(writes.size());
    writes.forEach((name, value) ->
        changes.add(
            new Mutation(CatalogKeys.bytes(name), value.isEmpty(), value.orElse(new byte[0]))));
    return new CatalogUpdate(expected, changes);
  }

  /** The catalog with this transaction's writes, on which a further change can be planned. */
  public CatalogReader result() {
    return new CatalogReader() {
      @Override
      public Optional<TenantDirectory> directory() {
        return reader.directory();
      }

      @Override
      public Optional<CatalogRecord> get(String name) {
        return getBytes(name).map(value -> new CatalogRecord(name, value, 0));
      }

      @Override
      public List<CatalogRecord> list(String prefix, String after, int limit) {
        Map<String, Optional<byte[]>> written = writes.subMap(prefix, prefix + Character.MAX_VALUE);
        NavigableMap<String, CatalogRecord> records = new TreeMap<>();
        stored(prefix, after, (int) Math.min(Integer.MAX_VALUE, (long) limit + written.size()))
            .forEach(record -> records.put(record.key(), record));
        written.forEach((name, value) ->
            value.ifPresentOrElse(
                bytes -> records.put(name, new CatalogRecord(name, bytes, 0)),
                () -> records.remove(name)));
        return records.tailMap(after, false).values().stream().limit(limit).toList();
      }
    };
  }

  /** At least the first records of a listing. Each step of a definition lists the same users. */
  private List<CatalogRecord> stored(String prefix, String after, int limit) {
    List<CatalogRecord> records = wholeListings.get(List.of(prefix, after));
    if (records == null) {
      records = reader.list(prefix, after, limit);
      if (records.size() < limit) {
        wholeListings.put(List.of(prefix, after), records);
      }
    }
    return records;
  }

  /** Adds the writes of a change that was planned on {@link #result}. */
  public void include(CatalogUpdate planned) {
    for (Mutation mutation : planned.mutations()) {
      String name = new String(mutation.key(), StandardCharsets.UTF_8);
      if (mutation.delete()) {
        delete(name);
      } else {
        putBytes(name, mutation.value());
      }
    }
  }
}
