package io.quorate.storage.data.apply.handover;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.quorate.internal.v1.MoveCall;
import io.quorate.internal.v1.MovePage;
import io.quorate.model.catalog.FormatLevel;
import io.quorate.proto.bytes.ByteReader;
import io.quorate.proto.bytes.ByteWriter;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.key.KeyPrefix;
import io.quorate.proto.op.Keys;
import io.quorate.proto.op.LeaseIds;
import io.quorate.proto.op.Modification;
import io.quorate.storage.data.apply.state.LeaseRow;
import io.quorate.storage.data.apply.state.MoveState;
import io.quorate.storage.data.apply.state.RequestRow;
import io.quorate.storage.data.apply.state.ShardDigest;
import io.quorate.storage.data.apply.state.StateChecksum;
import io.quorate.storage.data.apply.state.StateView;
import io.quorate.storage.data.apply.state.StoreKeys;
import io.quorate.storage.data.apply.state.TenantRevision;
import io.quorate.storage.data.apply.write.DeduplicationTable;
import io.quorate.storage.data.mvcc.MvccStore;
import io.quorate.storage.data.mvcc.RevisionException;
import io.quorate.storage.data.mvcc.Version;
import java.util.Arrays;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Reads one page of everything that belongs to moving shards, at their source:
 *
 * <ol>
 *   <li>the keys as of the move's first revision, with their TTLs, authors and kept versions;
 *   <li>their later changes, and the tenant's deduplication records, which name no shard;
 *   <li>once the source is frozen, the leases and the tenant's revision record.
 * </ol>
 *
 * <p>The source keeps no position: the target stores the cursor with each page.
 */
public final class ShardExport {
  private static final int CURSOR_FORMAT = 1;
  private static final int PAGE_BYTES = 512 << 10;

  /**
   * Requests are small, and a busy tenant has millions, so a page has more of them than of keys.
   */
  private static final int REQUESTS_PER_ROW = 4;

  /** Both groups truncate their times, and nothing may expire early. */
  private static final int ROUNDING_MS = 1;

  private final StateView view;
  private final MoveState state;
  private final long nowMs;
  private final int maxRows;
  private final MovePage.Builder page = MovePage.newBuilder();

  // The cursor. The next key is empty after the first pass.
  private byte[] nextKey;
  private long revision;
  private int sentOfNextRevision;
  private byte[] nextRequest;
  private long lastLeaseId;

  private ShardExport(StateView view, MoveState state, long nowMs, int maxRows) {
    this.view = view;
    this.state = state;
    this.nowMs = nowMs;
    this.maxRows = maxRows;
    this.nextKey = state.rows().get(0).start();
    this.revision = state.revision();
    this.nextRequest = requestsOf(DeduplicationTable.importedOf(state.tenantId()));
  }

  /** Lets a call for a page use the features of the cluster's format level. */
  public static MoveCall atLevel(MoveCall call, int formatLevel) {
    return call.hasExport()
        ? call.toBuilder()
            .setExport(call.getExport().toBuilder().setFormatLevel(formatLevel))
            .build()
        : call;
  }

  /**
   * Reads the page after a cursor.
   *
   * @param nowMs the group's time
   * @param maxRows of each kind
   * @throws QuorateException CONFLICT if the move can't continue, as after a recovery of a group
   */
  public static MovePage read(StateView view, MoveCall.Export request, long nowMs, int maxRows) {
    MoveState state = view.ownership().move(request.getMove().getTenantId());
    if (!state.isSource()
        || state.move().getMoveId() != request.getMove().getMoveId()
        || (state.isPaused() && request.getCursor().isEmpty())) {
      throw ErrorCode.CONFLICT.error("the source group does not export these shards");
    }
    try {
      return new ShardExport(view, state, nowMs, maxRows).after(request);
    } catch (RevisionException e) {
      throw ErrorCode.CONFLICT.error("the source group has lost the history of the move", e);
    }
  }

  private MovePage after(MoveCall.Export request) {
    ByteString cursor = request.getCursor();
    if (!cursor.isEmpty()) {
      seek(new ByteReader(cursor.toByteArray()));
    }
    if (nextKey.length > 0) {
      addInitialKeys();
    } else {
      boolean hasAllChanges = addChanges();
      page.setCaughtUp(addRequests() && hasAllChanges);
      if (page.getCaughtUp() && state.isPaused() && addLeases()) {
        page.setLast(true)
            .setKeepsCompaction(request.getFormatLevel() >= FormatLevel.MOVE_CONTINUITY.number())
            .setDigest(ByteString.copyFrom(state.digest().encoded()))
            .setTenantRevision(
                ByteString.copyFrom(TenantRevision.at(view, state.tenantId(), current()).value()));
      }
    }
    ByteWriter next =
        new ByteWriter(64)
            .u8(CURSOR_FORMAT)
            .bytes(nextKey)
            .varint(revision)
            .varint(sentOfNextRevision)
            .bytes(nextRequest)
            .varint(lastLeaseId);
    return page.setCursor(cursor)
        .setNextCursor(ByteString.copyFrom(next.toByteArray()))
        .setSourceRevision(current())
        .setBacklog(current() - revision + requestBacklog())
        .build();
  }

  private void seek(ByteReader in) {
    int format = in.u8();
    if (format != CURSOR_FORMAT) {
      throw ErrorCode.CONFLICT.error("move cursor format " + format + " is not known");
    }
    nextKey = in.bytes("key", in.remaining());
    revision = in.varint();
    sentOfNextRevision = in.boundedVarint("changes", Integer.MAX_VALUE);
    nextRequest = in.bytes("request", in.remaining());
    lastLeaseId = in.varint();
    in.end();
  }

  private long current() {
    return view.position().revision();
  }

  private List<MvccStore.KeyVersion> scan(byte[] start, byte[] end, long at) {
    return view.scan(start, end, at, new MvccStore.ScanBudget(maxRows, PAGE_BYTES, false, false));
  }

  private void addInitialKeys() {
    List<MvccStore.KeyVersion> rows = List.of();
    for (MvccStore.KeyRange range : state.rows()) {
      if (rows.isEmpty() && Arrays.compareUnsigned(nextKey, range.end()) < 0) {
        rows =
            scan(
                Arrays.compareUnsigned(nextKey, range.start()) < 0 ? range.start() : nextKey,
                range.end(),
                revision);
      }
    }
    StateChecksum hasher = new StateChecksum();
    ShardDigest digest = ShardDigest.EMPTY;
    for (MvccStore.KeyVersion row : rows) {
      page.addKeys(key(row.key(), row.version()));
      digest = digest.plus(ShardDigest.of(hasher, row.key(), row.version()));
    }
    nextKey = rows.isEmpty() ? new byte[0] : Keys.successor(rows.get(rows.size() - 1).key());
    page.setInitial(true).setDigest(ByteString.copyFrom(digest.encoded()));
  }

  /**
   * Adds the last change of each key, and returns whether none is left. A large revision is split.
   */
  private boolean addChanges() {
    MvccStore.ChangePage changes =
        view.changes(state.rows(), revision, new MvccStore.ChangeBudget(maxRows, PAGE_BYTES, 0));
    List<MvccStore.Change> all = changes.changes();
    SortedMap<byte[], MovePage.Key> latest = new TreeMap<>(Arrays::compareUnsigned);
    int next = sentOfNextRevision;
    for (long bytes = 0; next < all.size() && bytes < 2L * PAGE_BYTES; next++) {
      MvccStore.Change change = all.get(next);
      MovePage.Key key = key(change.key(), view.written(change));
      latest.put(change.key(), key);
      bytes += key.getSerializedSize();
    }
    page.addAllKeys(latest.values());
    revision = next == all.size() ? changes.upTo() : all.get(next).revision() - 1;
    sentOfNextRevision =
        (int) all.subList(0, next).stream().filter(change -> change.revision() > revision).count();
    return revision >= current();
  }

  private MovePage.Key key(byte[] storeKey, @Nullable Version version) {
    MovePage.Key.Builder key =
        MovePage.Key.newBuilder()
            .setShard(StoreKeys.shardOf(storeKey))
            .setKey(UnsafeByteOperations.unsafeWrap(StoreKeys.keyOf(storeKey)));
    if (version != null) {
      key.setVersion(version.version())
          .setModRevision(version.visibleRevision())
          .setCreateRevision(version.createRevision())
          .setRemainingMs(
              version.expiresAtMs() == 0
                  ? 0
                  : Math.max(1, version.expiresAtMs() - nowMs + ROUNDING_MS))
          .setLeaseId(version.leaseId())
          .setValue(UnsafeByteOperations.unsafeWrap(version.value()));
      Modification modified = view.modified(state.tenantId(), version.stamp());
      if (modified != null) {
        key.setModified(ByteString.copyFrom(modified.write(new ByteWriter(64)).toByteArray()));
      }
    }
    return key.build();
  }

  /** Adds the requests of earlier moves and then the group's own; returns whether none is left. */
  private boolean addRequests() {
    int owner = StoreKeys.tenantOf(StoreKeys.keyOf(nextRequest));
    byte[] end = KeyPrefix.end(requestsOf(owner));
    for (MvccStore.KeyVersion row : scan(nextRequest, end, current())) {
      if (page.getRequestsCount() >= (long) REQUESTS_PER_ROW * maxRows) {
        return false;
      }
      addRequests(RequestRow.read(row));
      nextRequest = Keys.successor(row.key());
    }
    if (hasRow(nextRequest, end)) {
      return false;
    }
    if (owner == state.tenantId()) {
      return true;
    }
    nextRequest = requestsOf(state.tenantId());
    return addRequests();
  }

  /**
   * Adds a record's requests with the time that they have left, so that repeated moves don't keep
   * them forever. A record of an earlier release expires by a time of its own, and is copied whole.
   */
  private void addRequests(RequestRow row) {
    boolean hasExpiry = row.steadyMs() == RequestRow.NO_STEADY_TIME;
    for (RequestRow.AppliedRequest request : row.requests()) {
      long remainingMs = row.expiryMs(request) - nowMs + ROUNDING_MS;
      if (!hasExpiry || remainingMs > 0) {
        page.addRequests(
            MovePage.Request.newBuilder()
                .setIdHigh(request.requestId().high())
                .setIdLow(request.requestId().low())
                .setFingerprint(request.fingerprint())
                .setOutcome(ByteString.copyFrom(request.encodedOutcome()))
                .setRemainingMs(hasExpiry ? remainingMs : 0));
      }
    }
  }

  /**
   * The log entries since the next request, and since the group's oldest own one if those are still
   * to come. Without it, a copy of many requests would seem to make no progress.
   */
  private long requestBacklog() {
    int owner = StoreKeys.tenantOf(StoreKeys.keyOf(nextRequest));
    return entriesSince(nextRequest, owner)
        + (owner == state.tenantId()
            ? 0
            : entriesSince(requestsOf(state.tenantId()), state.tenantId()));
  }

  private long entriesSince(byte[] start, int owner) {
    MvccStore.ScanBudget first = new MvccStore.ScanBudget(1, 1, false, false);
    return view.scan(start, RequestRow.range(owner).end(), current(), first).stream()
        .mapToLong(row -> view.position().appliedIndex() - RequestRow.read(row).key().index())
        .sum();
  }

  /**
   * Adds live leases with the time that they had left at the freeze; returns whether none is left.
   */
  private boolean addLeases() {
    byte[] end = LeaseRow.endOf(state.tenantId());
    for (MvccStore.KeyVersion row : scan(nextLease(), end, current())) {
      LeaseRow lease = LeaseRow.read(row.key(), row.version().value());
      lastLeaseId = lease.leaseId();
      if (!lease.isDraining()
          && (!LeaseIds.isOfShard(lastLeaseId) || state.covers(LeaseIds.shard(lastLeaseId)))) {
        page.addLeases(
            MovePage.Lease.newBuilder()
                .setLeaseId(lastLeaseId)
                .setTtlMs(lease.ttlMs())
                .setRemainingMs(Math.max(0, lease.expiresAtMs() - state.stampMs() + ROUNDING_MS)));
      }
    }
    return !hasRow(nextLease(), end);
  }

  private byte[] nextLease() {
    return Keys.successor(LeaseRow.storeKey(state.tenantId(), lastLeaseId));
  }

  private boolean hasRow(byte[] start, byte[] end) {
    return !view.scan(start, end, current(), new MvccStore.ScanBudget(1, 1, true, false)).isEmpty();
  }

  private static byte[] requestsOf(int tenantId) {
    return StoreKeys.ownOfTenant(StoreKeys.REQUESTS, tenantId);
  }
}
