package io.quorate.storage.data.apply.txn;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import io.quorate.internal.v1.CommitCommand;
import io.quorate.internal.v1.TxnIntent;
import io.quorate.internal.v1.TxnRecord;
import io.quorate.proto.bytes.ByteReader;
import io.quorate.proto.bytes.ByteWriter;
import io.quorate.proto.bytes.MalformedException;
import io.quorate.proto.op.TxnStep;
import io.quorate.storage.data.apply.state.KeyLocks;
import io.quorate.storage.data.apply.state.LastCommit;
import io.quorate.storage.data.apply.state.OpenTransactions;
import io.quorate.storage.data.apply.state.OpenTransactions.Intent;
import io.quorate.storage.data.apply.state.StoreKeys;
import io.quorate.storage.data.apply.write.KeyWriter;
import io.quorate.storage.data.apply.write.LeaseTable;
import io.quorate.storage.data.command.GroupPart;
import io.quorate.storage.data.mvcc.MvccStore;
import io.quorate.storage.data.mvcc.Version;
import java.util.List;
import java.util.Objects;

/**
 * Stores a group's intents and commit records, and keeps their index, {@link OpenTransactions}, and
 * the pins on leases in step with them. Both are rebuilt from the store at start. On the apply
 * thread.
 *
 * <pre>
 * intent key = tenant:i32=0 kind:u16=11 tenant:i32 id:i64       value = format:u8=1 TxnIntent
 * record key = tenant:i32=0 kind:u16=12 tenant:i32 number:i64   value = format:u8=1 TxnRecord
 * fence  key = tenant:i32=0 kind:u16=17 tenant:i32              value = format:u8=1 revision:varint
 * </pre>
 */
final class TxnTable {
  private static final int FORMAT = 1;

  private final KeyWriter writer;
  private final LeaseTable leases;
  private OpenTransactions open = OpenTransactions.NONE;

  TxnTable(MvccStore store, KeyWriter writer, LeaseTable leases) {
    this.writer = writer;
    this.leases = leases;
    StoreKeys.forEachOwn(
        store,
        StoreKeys.INTENTS,
        row -> {
          TxnIntent stored = parse(TxnIntent.parser(), row.version());
          if (stored.hasReceipt()) {
            indexReceipt(StoreKeys.subjectOf(row.key()), stored, row.version().modRevision());
            return;
          }
          GroupPart part = GroupPart.read(stored.getPrepare().getPart());
          index(stored, part, KeyLocks.of(part.operation()), row.version().modRevision());
        });
    StoreKeys.forEachOwn(
        store,
        StoreKeys.COMMIT_RECORDS,
        row ->
            index(
                StoreKeys.tenantOf(StoreKeys.keyOf(row.key())),
                parse(TxnRecord.parser(), row.version())));
  }

  OpenTransactions open() {
    return open;
  }

  void add(TxnIntent intent, GroupPart part, KeyLocks locks, long revision) {
    writer.put(
        key(StoreKeys.INTENTS, part.operation().tenantId(), intent.getPrepare().getId()),
        value(intent),
        revision);
    index(intent, part, locks, revision);
  }

  private void index(TxnIntent stored, GroupPart part, KeyLocks locks, long revision) {
    index(part.operation().tenantId(), stored, part.operation().epoch(), locks, revision);
  }

  private void indexReceipt(int tenantId, TxnIntent stored, long revision) {
    index(tenantId, stored, stored.getReceipt().getEpoch(), KeyLocks.NONE, revision);
  }

  private void index(int tenantId, TxnIntent stored, long epoch, KeyLocks locks, long revision) {
    open =
        open.withIntent(
            tenantId,
            new Intent(
                stored.getPrepare().getId(),
                revision,
                stored.getPrepare().getHome(),
                epoch,
                locks,
                List.copyOf(stored.getLeasesList()),
                stored.getStampMs(),
                stored.getSerializedSize()));
    stored.getLeasesList().forEach(leaseId -> leases.pin(tenantId, leaseId));
    if (stored.getPrepare().hasStage()) {
      open =
          open.withStage(
              tenantId, stored.getPrepare().getStage().toBuilder().setNumber(revision).build());
    }
  }

  /** Reads the steps of an intent. */
  GroupPart partOf(int tenantId, Intent intent) {
    return GroupPart.read(stored(tenantId, intent).getPrepare().getPart());
  }

  private TxnIntent stored(int tenantId, Intent intent) {
    Version stored =
        Objects.requireNonNull(
            writer.present(key(StoreKeys.INTENTS, tenantId, intent.id())),
            "an indexed intent is absent");
    return parse(TxnIntent.parser(), stored);
  }

  void remove(int tenantId, Intent intent, long revision) {
    writer.delete(key(StoreKeys.INTENTS, tenantId, intent.id()), revision);
    unindex(tenantId, intent);
  }

  private void unindex(int tenantId, Intent intent) {
    open = open.withoutIntent(tenantId, intent);
    intent.leases().forEach(leaseId -> leases.unpin(tenantId, leaseId));
  }

  /** Releases an intent's locks and pins, and keeps the decision by which it is applied. */
  void replaceByReceipt(int tenantId, Intent intent, TxnRecord decision, long revision) {
    TxnIntent receipt =
        TxnIntent.newBuilder()
            .setPrepare(
                CommitCommand.Prepare.newBuilder().setId(intent.id()).setHome(intent.home()))
            .setStampMs(intent.stampMs())
            .setReceipt(decision)
            .build();
    writer.put(key(StoreKeys.INTENTS, tenantId, intent.id()), value(receipt), revision);
    unindex(tenantId, intent);
    indexReceipt(tenantId, receipt, revision);
  }

  boolean isReceipt(int tenantId, Intent intent) {
    return !intent.hasLocks() && stored(tenantId, intent).hasReceipt();
  }

  List<TxnRecord> receiptsOf(int tenantId) {
    return open.intentsOf(tenantId).stream()
        .filter(intent -> isReceipt(tenantId, intent))
        .map(intent -> stored(tenantId, intent).getReceipt())
        .toList();
  }

  /** The highest stage revision whose commit is applied only when confirmed; 0 without a fence. */
  long fence(int tenantId) {
    Version stored = writer.present(StoreKeys.ownOfTenant(StoreKeys.FENCES, tenantId));
    if (stored == null) {
      return 0;
    }
    ByteReader in = new ByteReader(stored.value());
    requireFormat(in.u8());
    return in.varint();
  }

  void setFence(int tenantId, long stageRevision, long revision) {
    writer.put(
        StoreKeys.ownOfTenant(StoreKeys.FENCES, tenantId),
        new ByteWriter(16).u8(FORMAT).varint(stageRevision).toByteArray(),
        revision);
  }

  void add(int tenantId, TxnRecord record, long revision) {
    writer.put(
        key(StoreKeys.COMMIT_RECORDS, tenantId, record.getNumber()), value(record), revision);
    index(tenantId, record);
  }

  private void index(int tenantId, TxnRecord record) {
    open = open.withRecord(tenantId, record);
  }

  void remove(int tenantId, TxnRecord record, long revision) {
    writer.delete(key(StoreKeys.COMMIT_RECORDS, tenantId, record.getNumber()), revision);
    open = open.withoutRecord(tenantId, record);
  }

  long lastCommit(int tenantId) {
    return LastCommit.of(writer.present(LastCommit.storeKey(tenantId))).number();
  }

  /**
   * Notes a transaction that has changed keys here, if it changes some in another group too. A
   * deletion by prefix is always noted, because its undo position is found by its number.
   */
  void committed(GroupPart part, LastCommit commit) {
    int tenantId = part.operation().tenantId();
    boolean isByPrefix =
        part.plain().txn().success().stream()
            .anyMatch(step -> step instanceof TxnStep.DeleteRange range && range.isLarge());
    // Only a recovery can bring a number that is not the highest.
    if ((commit.writers() > 1 || isByPrefix) && commit.number() > lastCommit(tenantId)) {
      writer.putWatched(LastCommit.storeKey(tenantId), commit.value(), commit.revision());
    }
  }

  /** Deletes everything of a tenant that is being removed. */
  void removeTenant(int tenantId, long revision) {
    open.intentsOf(tenantId).forEach(intent -> remove(tenantId, intent, revision));
    open.recordsOf(tenantId).forEach(record -> remove(tenantId, record, revision));
    if (fence(tenantId) != 0) {
      writer.delete(StoreKeys.ownOfTenant(StoreKeys.FENCES, tenantId), revision);
    }
    if (lastCommit(tenantId) != 0) {
      writer.delete(LastCommit.storeKey(tenantId), revision);
    }
  }

  private static byte[] key(int kind, int tenantId, long name) {
    return StoreKeys.of(
        StoreKeys.OWN_TENANT, kind, new ByteWriter(12).i32(tenantId).i64(name).finish());
  }

  private static byte[] value(MessageLite message) {
    return new ByteWriter(1 + message.getSerializedSize())
        .u8(FORMAT)
        .raw(message.toByteArray())
        .finish();
  }

  private static void requireFormat(int format) {
    if (format != FORMAT) {
      throw new MalformedException("transaction record format " + format + " is not known");
    }
  }

  private static <T> T parse(Parser<T> parser, Version stored) {
    byte[] value = stored.value();
    requireFormat(value[0]);
    try {
      return parser.parseFrom(value, 1, value.length - 1);
    } catch (InvalidProtocolBufferException e) {
      throw new MalformedException("invalid transaction record: " + e.getMessage());
    }
  }
}
