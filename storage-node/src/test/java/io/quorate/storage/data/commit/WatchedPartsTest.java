package io.quorate.storage.data.commit;

import static io.quorate.storage.data.commit.TxnCluster.KEYS;
import static io.quorate.storage.data.commit.TxnCluster.SPREAD;
import static io.quorate.storage.data.commit.TxnCluster.add;
import static io.quorate.storage.data.commit.TxnCluster.await;
import static io.quorate.storage.data.commit.TxnCluster.bytes;
import static io.quorate.storage.data.commit.TxnCluster.key;
import static io.quorate.storage.data.commit.TxnCluster.txn;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.proto.frame.ReadFrames;
import io.quorate.proto.frame.Reply;
import io.quorate.proto.op.Change;
import io.quorate.proto.op.ChangeFilter;
import io.quorate.proto.op.Limits;
import io.quorate.proto.op.Outcome;
import io.quorate.proto.op.ReadOperation;
import io.quorate.proto.op.ReadResult;
import io.quorate.proto.op.TransactionPart;
import io.quorate.proto.op.Txn;
import io.quorate.proto.op.TxnStep;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a group's changes say about transactions over several groups. */
final class WatchedPartsTest {
  private static final ChangeFilter WITH_PARTS = new ChangeFilter(true, true, false, true, false);
  private static final Txn TRANSFER = txn(add(KEYS.get(0), -1), add(KEYS.get(1), 1));

  @TempDir Path directory;
  private TxnCluster cluster;

  @BeforeEach
  void open() {
    cluster = new TxnCluster(directory);
  }

  @AfterEach
  void close() {
    cluster.close();
  }

  @Test
  void thePartsOfATransactionHaveItsIdAndTheirNumber() {
    long first = commit(TRANSFER);
    var _ = commit(txn(add(KEYS.get(1), 1), add(KEYS.get(2), 1)));
    long second = commit(txn(add(KEYS.get(0), -2), add(KEYS.get(2), 1), add(KEYS.get(3), 1)));
    ReadResult.Changed changed = await(changes("g2", 0, "", ChangeFilter.ALL, 0));
    assertThat(changed.changes()).hasSize(4);
    assertThat(changed.parts())
        .containsExactly(
            new TransactionPart(changed.changes().get(0).revision(), first, 2),
            new TransactionPart(changed.changes().get(3).revision(), second, 3));
    assertThat(await(changes("g1", 0, "", ChangeFilter.ALL, 0)).parts())
        .containsExactly(
            new TransactionPart(first, first, 2), new TransactionPart(second, second, 3));
    assertThat(await(changes("g1", first, "", ChangeFilter.ALL, 0)).parts()).hasSize(1);
  }

  @Test
  void aTransactionThatOnlyReadsInOtherGroupsHasNoParts() {
    var _ = commit(txn(new TxnStep.Get(bytes(KEYS.get(0)), false), add(KEYS.get(1), 1)));
    ReadResult.Changed changed = await(changes("g2", 0, "", WITH_PARTS, 0));
    assertThat(changed.changes()).hasSize(1);
    assertThat(changed.parts()).isEmpty();
  }

  @Test
  void aPartWithoutWatchedKeysEndsOnlyTheLongPollsThatWantIt() {
    long now = cluster.group("g2").machine().position().revision();
    CompletableFuture<ReadResult.Changed> plain = changes("g2", now, "z", ChangeFilter.ALL, 20_000);
    CompletableFuture<ReadResult.Changed> wanting = changes("g2", now, "z", WITH_PARTS, 20_000);
    var _ = commit(txn(add(KEYS.get(1), 1), add(KEYS.get(2), 1)));
    assertThat(wanting).isNotDone();
    long id = commit(TRANSFER);
    assertThat(await(wanting).changes()).isEmpty();
    assertThat(await(wanting).parts())
        .extracting(TransactionPart::transactionId)
        .containsExactly(id);
    assertThat(plain).isNotDone();
    assertThat(cluster.group("g2").waitingWatches()).isOne();
    assertThat(await(changes("g2", now, "z", ChangeFilter.ALL, 0)).isEmpty()).isTrue();
  }

  @Test
  void aPageEndsWithItsLastPart() {
    for (int i = 0; i < Limits.MAX_CHANGES + 2; i++) {
      var _ = commit(TRANSFER);
    }
    ReadResult.Changed first = await(changes("g2", 0, "z", WITH_PARTS, 0));
    assertThat(first.parts()).hasSize(Limits.MAX_CHANGES);
    assertThat(await(changes("g2", first.upTo(), "z", WITH_PARTS, 0)).parts()).hasSize(2);
  }

  @Test
  void theChangesOfOneRevisionAscendByKeyAcrossShards() {
    var _ = commit(txn(add(key("b", 1), 1), add(key("a", 2), 1)));
    assertThat(await(changes("g2", 0, "", ChangeFilter.ALL, 0)).changes())
        .extracting(Change::key)
        .map(key -> new String(key, UTF_8))
        .containsExactly(key("a", 2), key("b", 1));
  }

  private long commit(Txn txn) {
    return ((Outcome.Committed) await(cluster.run(txn))).transactionId();
  }

  private CompletableFuture<ReadResult.Changed> changes(
      String groupId, long after, String start, ChangeFilter filter, int waitMs) {
    int[] shards = groupId.equals("g1") ? new int[] {0} : new int[] {1, 2};
    ReadOperation read =
        new ReadOperation.Changes(
            SPREAD,
            shards,
            1,
            false,
            after,
            bytes(start),
            new byte[0],
            filter,
            1 << 20,
            waitMs,
            List.of());
    CompletableFuture<Reply<ReadResult>> reply = new CompletableFuture<>();
    cluster
        .group(groupId)
        .read(new ReadFrames.Request(groupId, false, List.of(read)), reply::complete);
    return reply.thenApply(
        done -> (ReadResult.Changed) ((Reply.Results<ReadResult>) done).results().get(0));
  }
}
