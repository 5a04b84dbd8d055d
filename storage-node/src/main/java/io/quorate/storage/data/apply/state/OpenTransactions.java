package io.quorate.storage.data.apply.state;

import io.quorate.internal.v1.TxnParticipant;
import io.quorate.internal.v1.TxnRecord;
import io.quorate.internal.v1.TxnRequestKey;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The transactions over several groups that are unfinished in this group: the intents that it holds
 * as a participant, and the commit records and stages that it holds as a tenant's home group.
 * Immutable; a change yields a new instance, which shares all that is unchanged. The methods that
 * return a list or a map build it.
 */
public final class OpenTransactions {
  public static final OpenTransactions NONE =
      new OpenTransactions(LongTrie.empty(), LongTrie.empty(), LongTrie.empty(), 0);

  // By tenant; no index is empty.
  private final LongTrie<IntentIndex> intents;
  private final LongTrie<CommitRecordIndex> records;
  private final LongTrie<CommitRecordIndex> stages;
  private final long bytes;

  private OpenTransactions(
      LongTrie<IntentIndex> intents,
      LongTrie<CommitRecordIndex> records,
      LongTrie<CommitRecordIndex> stages,
      long bytes) {
    this.intents = intents;
    this.records = records;
    this.stages = stages;
    this.bytes = bytes;
  }

  /**
   * A prepared part without its steps, which stay in the store. A receipt is an intent without
   * locks.
   *
   * @param epoch of the routes that named the home group
   * @param leases that must not end before it is resolved
   * @param stampMs the group's time at which it was prepared
   * @param bytes the size of its stored form
   */
  public record Intent(
      long id,
      long revision,
      String home,
      long epoch,
      KeyLocks locks,
      List<Long> leases,
      long stampMs,
      int bytes) {
    public boolean hasLocks() {
      return !locks.all().ranges().isEmpty();
    }
  }

  /** By tenant; no list is empty. */
  public Map<Integer, List<Intent>> intents() {
    Map<Integer, List<Intent>> all = new TreeMap<>();
    intents.values().forEach(index -> all.put(index.tenantId(), index.byId().values()));
    return all;
  }

  /** By tenant; no list is empty. */
  public Map<Integer, List<TxnRecord>> records() {
    Map<Integer, List<TxnRecord>> all = new TreeMap<>();
    records.values().forEach(index -> all.put(index.tenantId(), index.byNumber().values()));
    return all;
  }

  private IntentIndex intentIndex(int tenantId) {
    IntentIndex index = intents.get(tenantId);
    return index == null ? IntentIndex.empty(tenantId) : index;
  }

  private CommitRecordIndex recordIndex(int tenantId) {
    CommitRecordIndex index = records.get(tenantId);
    return index == null ? CommitRecordIndex.empty(tenantId) : index;
  }

  private CommitRecordIndex stageIndex(int tenantId) {
    CommitRecordIndex index = stages.get(tenantId);
    return index == null ? CommitRecordIndex.empty(tenantId) : index;
  }

  /** The oldest first. Each has an intent, whose revision is its number. */
  public List<TxnRecord> stagesOf(int tenantId) {
    return stageIndex(tenantId).byNumber().values();
  }

  public @Nullable TxnRecord stage(int tenantId, long id) {
    Intent intent = intent(tenantId, id);
    return intent == null ? null : stageIndex(tenantId).byNumber().get(intent.revision());
  }

  /** The stages of other terms. Only their participants know whether they are committed. */
  public List<TxnRecord> stagesInDoubt(int tenantId, long term) {
    return stages.get(tenantId) == null
        ? List.of()
        : stagesOf(tenantId).stream().filter(stage -> stage.getTerm() != term).toList();
  }

  /** Whether a stage has a request's id, whatever its fingerprint. */
  public boolean isStaged(int tenantId, TxnRequestKey request) {
    return stageIndex(tenantId).withIdOf(request) != null;
  }

  /** The records, and then the stages: all transactions that some participant may have applied. */
  public Stream<TxnRecord> committing(int tenantId) {
    return Stream.concat(recordsOf(tenantId).stream(), stagesOf(tenantId).stream());
  }

  /** The tenants that have a record or a stage. */
  public Set<Integer> committingTenants() {
    Set<Integer> tenants = new TreeSet<>();
    records.values().forEach(index -> tenants.add(index.tenantId()));
    stages.values().forEach(index -> tenants.add(index.tenantId()));
    return tenants;
  }

  public List<Intent> intentsOf(int tenantId) {
    return intentIndex(tenantId).byId().values();
  }

  /** In the order of their commit numbers. */
  public List<TxnRecord> recordsOf(int tenantId) {
    return recordIndex(tenantId).byNumber().values();
  }

  public @Nullable Intent intent(int tenantId, long id) {
    return intentIndex(tenantId).byId().get(id);
  }

  public @Nullable TxnRecord record(int tenantId, long number) {
    return recordIndex(tenantId).byNumber().get(number);
  }

  /** The record with a request's id, whatever its fingerprint. */
  public @Nullable TxnRecord recordOfRequest(int tenantId, TxnRequestKey request) {
    return recordIndex(tenantId).withIdOf(request);
  }

  public int intentCount(int tenantId) {
    return intentIndex(tenantId).count();
  }

  public long intentBytes(int tenantId) {
    return intentIndex(tenantId).bytes();
  }

  public int recordCount(int tenantId) {
    return recordIndex(tenantId).count();
  }

  /** Whether a tenant's intents or records may differ from those of an earlier state. */
  @SuppressWarnings("ReferenceEquality") // Each change yields a new instance.
  public boolean hasChangedSince(OpenTransactions before, int tenantId) {
    return intents.get(tenantId) != before.intents.get(tenantId)
        || records.get(tenantId) != before.records.get(tenantId);
  }

  /** The tenants whose records or stages may differ from those of an earlier state. */
  @SuppressWarnings("ReferenceEquality") // Each change yields a new instance.
  public Set<Integer> recordsChangedSince(OpenTransactions before) {
    if (records == before.records && stages == before.stages) {
      return Set.of();
    }
    Set<Integer> tenants = committingTenants();
    tenants.addAll(before.committingTenants());
    tenants.removeIf(tenantId ->
        records.get(tenantId) == before.records.get(tenantId)
            && stages.get(tenantId) == before.stages.get(tenantId));
    return tenants;
  }

  public boolean hasIntents() {
    return !intents.isEmpty();
  }

  public boolean hasIntents(int tenantId) {
    return intents.get(tenantId) != null;
  }

  /** Whether a tenant has an intent or a record here. */
  public boolean has(int tenantId) {
    return hasIntents(tenantId) || records.get(tenantId) != null;
  }

  /**
   * By tenant, the oldest transaction that may be applied in only some groups of a cut. One that
   * has a group outside the cut does not count, because its tenant can't use the cut anyway.
   *
   * @param tenantId 0 for all tenants
   */
  public Map<Integer, TxnRecord> oldestRecordsWithin(int tenantId, List<String> groups) {
    Map<Integer, TxnRecord> oldest = new TreeMap<>();
    for (int candidate : tenantId == 0 ? committingTenants() : Set.of(tenantId)) {
      committing(candidate)
          .filter(record ->
              record.getParticipantsList().stream()
                  .map(TxnParticipant::getGroupId)
                  .allMatch(groups::contains))
          .findFirst()
          .ifPresent(record -> oldest.put(candidate, record));
    }
    return oldest;
  }

  /** Whether an intent conflicts with some locks. */
  public boolean blocks(int tenantId, KeyLocks locks) {
    return blocker(tenantId, locks) != null;
  }

  /** One of the intents that conflict with some locks. */
  public @Nullable Intent blocker(int tenantId, KeyLocks locks) {
    IntentIndex index = intents.get(tenantId);
    return index == null ? null : index.conflictingWith(locks);
  }

  /** Whether an intent reads or writes a key. */
  public boolean isLocked(byte[] storeKey) {
    int tenantId = StoreKeys.tenantOf(storeKey);
    return hasIntents(tenantId) && blocks(tenantId, KeyLocks.ofWrite(StoreKeys.keyOf(storeKey)));
  }

  /** The size of the stored intents and records, which stands for their size on the heap. */
  public long bytes() {
    return bytes;
  }

  /** The intents of all tenants that lock keys. */
  public Stream<Intent> lockingIntents() {
    return intents().values().stream().flatMap(List::stream).filter(Intent::hasLocks);
  }

  /** The age of the oldest intent that locks keys, at a time of the group; 0 without one. */
  public long oldestIntentMs(long nowMs) {
    return lockingIntents().mapToLong(intent -> nowMs - intent.stampMs()).reduce(0, Math::max);
  }

  /** Adds an intent that is absent. */
  public OpenTransactions withIntent(int tenantId, Intent intent) {
    return with(intentIndex(tenantId).changed(intent, true), intent.bytes());
  }

  /** Marks an intent that is present as a stage. */
  public OpenTransactions withStage(int tenantId, TxnRecord stage) {
    return withStages(stageIndex(tenantId).changed(stage, true));
  }

  /** Removes an intent that is present, with its stage. */
  public OpenTransactions withoutIntent(int tenantId, Intent intent) {
    TxnRecord stage = stages.isEmpty() ? null : stage(tenantId, intent.id());
    OpenTransactions rest = with(intentIndex(tenantId).changed(intent, false), -intent.bytes());
    return stage == null ? rest : rest.withStages(stageIndex(tenantId).changed(stage, false));
  }

  /** Adds a record that is absent. */
  public OpenTransactions withRecord(int tenantId, TxnRecord record) {
    return with(recordIndex(tenantId).changed(record, true), record.getSerializedSize());
  }

  /** Removes a record that is present. */
  public OpenTransactions withoutRecord(int tenantId, TxnRecord record) {
    return with(recordIndex(tenantId).changed(record, false), -record.getSerializedSize());
  }

  private OpenTransactions with(IntentIndex index, int addedBytes) {
    return new OpenTransactions(
        intents.with(index.tenantId(), index.count() == 0 ? null : index),
        records,
        stages,
        bytes + addedBytes);
  }

  private OpenTransactions with(CommitRecordIndex index, int addedBytes) {
    return new OpenTransactions(
        intents,
        records.with(index.tenantId(), index.count() == 0 ? null : index),
        stages,
        bytes + addedBytes);
  }

  private OpenTransactions withStages(CommitRecordIndex index) {
    return new OpenTransactions(
        intents, records, stages.with(index.tenantId(), index.count() == 0 ? null : index), bytes);
  }
}
