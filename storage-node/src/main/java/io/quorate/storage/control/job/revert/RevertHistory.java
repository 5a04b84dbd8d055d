package io.quorate.storage.control.job.revert;

import com.google.protobuf.ByteString;
import io.quorate.internal.v1.RevertRead;
import io.quorate.internal.v1.RevertRows;
import io.quorate.model.job.RevertWorks;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.storage.background.backup.rows.StateMerge;
import io.quorate.storage.data.apply.state.RevisionHistory;
import io.quorate.storage.data.apply.state.StateView;
import io.quorate.storage.data.apply.state.StoreKeys;
import io.quorate.storage.data.apply.state.StoredHolds.HeldRevision;
import io.quorate.storage.data.group.Group;
import io.quorate.storage.data.group.KeptState;
import io.quorate.storage.data.mvcc.MvccStore;
import io.quorate.storage.data.mvcc.MvccStore.KeyVersion;
import io.quorate.storage.data.mvcc.Version;
import java.util.List;
import java.util.concurrent.CompletionStage;

/**
 * The history that a revert holds in one group. Unlike a scan, it ignores the tenant's window and
 * compactions: they were checked when the revert was requested, and must not end it halfway. Valid
 * while the view is open.
 */
public record RevertHistory(StateView view, HeldRevision held) {
  private static final int PAGE_ROWS = 2_000;
  private static final int PAGE_BYTES = 512 << 10;

  /** The history of other groups. */
  public interface Remote {
    /**
     * Blocks until the group's leader has responded.
     *
     * @throws QuorateException REVISION_COMPACTED if the history is gone, or a retryable error
     */
    RevertRows read(RevertRead read);
  }

  static RevertHistory of(Group group, StateView view, long jobId) {
    HeldRevision held = group.machine().storedHolds().byJob().get(jobId);
    if (held == null) {
      throw ErrorCode.UNAVAILABLE.error(
          "group %s does not hold its history for job %s yet".formatted(group.groupId(), jobId));
    }
    return new RevertHistory(view.redacted(), held);
  }

  /** Serves another group's read, at the leader. */
  public static CompletionStage<RevertRows> serve(Group group, RevertRead read) {
    return group.readState(view -> {
      RevertHistory history = of(group, view, read.getJobId());
      return switch (read.getReadCase()) {
        case RANGE -> history.page(read).toBuilder().setNowMs(group.nowMs()).build();
        case SUPERSEDED -> history.superseded(read);
        case READ_NOT_SET ->
            throw QuorateException.invalid("unknown read of a revert; upgrade this node");
      };
    });
  }

  private RevertRows page(RevertRead read) {
    RevertRows.Builder page = RevertRows.newBuilder();
    StateMerge.SortedRows rows = rows(read);
    int bytes = 0;
    for (KeyVersion row = rows.next(); row != null; row = rows.next()) {
      if (page.getRowsCount() == PAGE_ROWS || bytes >= PAGE_BYTES) {
        return page.setMore(true).build();
      }
      Version version = row.version();
      bytes += row.key().length + version.value().length;
      page.addRowsBuilder()
          .setKey(ByteString.copyFrom(StoreKeys.keyOf(row.key())))
          .setValue(ByteString.copyFrom(version.value()))
          .setModRevision(version.visibleRevision())
          .setExpiresAtMs(version.expiresAtMs())
          .setLeaseId(version.leaseId())
          .setAbsent(version.isDeleted());
    }
    return page.build();
  }

  private RevertRows superseded(RevertRead read) {
    RevertRows.Builder found = RevertRows.newBuilder();
    long after = retained(read.getRevision());
    long upTo = read.getSuperseded().getUpTo();
    for (ByteString key : read.getSuperseded().getKeysList()) {
      if (after < upTo && view.lastSuperseded(storeKey(read, key), after, upTo) != 0) {
        found.addRowsBuilder().setKey(key);
      }
    }
    return found.build();
  }

  /** All rows of a read's range. A state of kept versions also has tombstones. */
  StateMerge.SortedRows rows(RevertRead read) {
    if (read.hasKept()) {
      KeptState state =
          new KeptState(
              view,
              retained(read.getRevision()),
              held.tenantId(),
              read.getShard(),
              read.getRange().getStart().toByteArray(),
              read.getRange().getEnd().toByteArray(),
              read.getKept().getBeforeMs(),
              RevertWorks.rules(read.getKept()),
              RevertWorks.lost(read.getKept()));
      return state::next;
    }
    byte[] end =
        StoreKeys.endOf(held.tenantId(), read.getShard(), read.getRange().getEnd().toByteArray());
    return StateMerge.rowsAt(
        view,
        retained(read.getRevision()),
        List.of(new MvccStore.KeyRange(storeKey(read, read.getRange().getStart()), end)));
  }

  private byte[] storeKey(RevertRead read, ByteString key) {
    return StoreKeys.of(held.tenantId(), read.getShard(), key.toByteArray());
  }

  /**
   * A held revision at which the tenant had the same keys as at a given one.
   *
   * @throws QuorateException REVISION_COMPACTED if there is none
   */
  long retained(long revision) {
    long retained =
        RevisionHistory.of(view, held.tenantId())
            .retained(revision, Math.max(held.revision(), view.compactRevision(held.tenantId())));
    if (retained == RevisionHistory.COMPACTED || retained > view.position().revision()) {
      throw ErrorCode.REVISION_COMPACTED.error(
          "revision %s is no longer in the history; restore a backup instead".formatted(revision));
    }
    return retained;
  }
}
