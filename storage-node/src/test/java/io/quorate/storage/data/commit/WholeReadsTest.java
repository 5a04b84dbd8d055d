package io.quorate.storage.data.commit;

import static io.quorate.storage.data.commit.TxnCluster.KEYS;
import static io.quorate.storage.data.commit.TxnCluster.SPREAD;
import static io.quorate.storage.data.commit.TxnCluster.WAIT_MS;
import static io.quorate.storage.data.commit.TxnCluster.add;
import static io.quorate.storage.data.commit.TxnCluster.await;
import static io.quorate.storage.data.commit.TxnCluster.bytes;
import static io.quorate.storage.data.commit.TxnCluster.txn;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.model.scan.Folders;
import io.quorate.model.scan.GroupCursor;
import io.quorate.model.scan.MergedScan;
import io.quorate.model.scan.ScanRange;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.op.Entry;
import io.quorate.proto.op.Outcome;
import io.quorate.proto.op.ReadOperation;
import io.quorate.proto.op.ReadResult;
import io.quorate.proto.op.Txn;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Scans and cuts show a transaction in all of its groups or in none. */
class WholeReadsTest {
  private static final Txn TRANSFER = txn(add(KEYS.get(0), -1), add(KEYS.get(1), 1));

  private TxnCluster cluster;

  @BeforeEach
  void open(@TempDir Path directory) {
    cluster = new TxnCluster(directory);
  }

  @AfterEach
  void close() {
    cluster.close();
  }

  private long commit(Txn txn) {
    return ((Outcome.Committed) await(cluster.run(txn))).transactionId();
  }

  private long revision(String groupId) {
    return cluster.group(groupId).machine().position().revision();
  }

  private ReadResult commits(long revision, long upTo) {
    return await(
        cluster.read("g2", new ReadOperation.Commits(SPREAD, 1, 1, revision, upTo), false, 1));
  }

  private void fetch(GroupCursor cursor) {
    cursor.fetched(
        await(cluster.read(cursor.group().groupId(), cursor.fetch(10, 1_000), false, WAIT_MS)));
  }

  @Test
  void aScanReadsAGroupAgainThatLacksATransactionOfAnother() {
    MergedScan scan =
        new MergedScan(
            SPREAD,
            cluster.routing().tenant(SPREAD).layout(-1),
            ScanRange.ofPrefix(new byte[0], false, false),
            Folders.NONE);
    List<GroupCursor> cursors = scan.drained();
    fetch(cursors.get(1));
    commit(TRANSFER);
    fetch(cursors.get(0));
    commit(TRANSFER);
    fetch(cursors.get(2));

    while (!scan.drained().isEmpty()) {
      scan.drained().forEach(this::fetch);
    }
    List<Entry> rows = new ArrayList<>();
    scan.take(rows, 10, 1_000);

    assertThat(rows).map(Entry::value).containsExactly(bytes("-1"), bytes("1"));
  }

  @Test
  void aScanWithoutRowsHasNotEndedWhileAGroupLacksATransaction() {
    MergedScan scan =
        new MergedScan(
            SPREAD,
            cluster.routing().tenant(SPREAD).layout(-1),
            ScanRange.ofPrefix(bytes(KEYS.get(1)), false, false),
            Folders.NONE);
    List<GroupCursor> cursors = scan.drained();
    fetch(cursors.get(1));
    commit(TRANSFER);
    fetch(cursors.get(0));
    fetch(cursors.get(2));

    assertThat(scan.drained()).contains(cursors.get(1));
    assertThat(scan.activeGroups()).isPositive();
  }

  @Test
  void aRevisionIsMovedToACommitNumberInBothDirections() {
    long empty = revision("g2");
    List<Long> numbers = Stream.generate(() -> commit(TRANSFER)).limit(9).toList();
    long full = revision("g2");

    for (int i = 0; i < numbers.size(); i++) {
      for (long from : new long[] {empty, full}) {
        long found = ((ReadResult.CommitPoint) commits(from, numbers.get(i))).revision();
        assertThat(await(cluster.get(KEYS.get(1), found, false, 1)))
            .isEqualTo(Integer.toString(i + 1));
        assertThat(commits(found, 0))
            .isEqualTo(
                new ReadResult.CommitPoint(
                    found, numbers.get(i), i + 1 < numbers.size() ? numbers.get(i + 1) : 0, 0));
      }
    }
    await(cluster.group("g2").compact(full));
    assertThat(((ReadResult.Refused) commits(full, numbers.get(0))).code())
        .isEqualTo(ErrorCode.REVISION_COMPACTED);
  }

  @Test
  void aGroupDoesNotDenyATransactionThatItHasOnlyPrepared() {
    var _ = cluster.commitWithoutResolve(TRANSFER);
    long number = cluster.open("g1").recordsOf(SPREAD).get(0).getNumber();

    assertThat(List.of(commits(revision("g2"), 0), commits(revision("g2"), number)))
        .containsOnly(new ReadResult.Refused(ErrorCode.KEY_LOCKED, ""));
  }
}
