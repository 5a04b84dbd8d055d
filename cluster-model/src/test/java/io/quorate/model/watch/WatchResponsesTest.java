package io.quorate.model.watch;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.proto.op.Change;
import io.quorate.proto.op.Entry;
import io.quorate.proto.op.ReadResult;
import io.quorate.proto.op.TransactionPart;
import io.quorate.v1.KeyChange;
import io.quorate.v1.WatchResponse;
import io.quorate.v1.WatchTransaction;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class WatchResponsesTest {
  private static final Positions BEFORE = new Positions(List.of("g1"), new long[] {6});

  private final List<WatchResponse> responses = new ArrayList<>();
  private final List<Change> changes = new ArrayList<>();

  /** With values before and after it, a transaction takes twice what its request did. */
  @Test
  void aLargeTransactionIsDividedAndCountsWhenItIsWhole() {
    add(7, 1, 100);
    add(8, 6, 1 << 20);
    add(9, 1, 100);
    pack(12);

    assertThat(responses)
        .extracting(WatchResponse::getSerializedSize)
        .hasSizeGreaterThan(2)
        .allMatch(size -> size <= 4 << 20);
    assertThat(responses)
        .extracting(WatchResponse::getResumeToken)
        .startsWith("g1:7", "g1:7")
        .endsWith("g1:12");
    List<String> keys = new ArrayList<>();
    for (WatchResponse response : responses) {
      for (WatchTransaction transaction : response.getTransactionsList()) {
        for (KeyChange change : transaction.getChangesList()) {
          keys.add(transaction.getRevision() + " " + change.getKey().toStringUtf8());
        }
      }
    }
    assertThat(keys)
        .containsExactly("7 k0", "8 k0", "8 k1", "8 k2", "8 k3", "8 k4", "8 k5", "9 k0");
  }

  @Test
  void partsAreMergedWithTheChangesAndMayBeEmpty() {
    add(8, 2, 1);
    add(9, 1, 1);
    List<TransactionPart> parts =
        List.of(
            new TransactionPart(7, 70, 2),
            new TransactionPart(8, 71, 3),
            new TransactionPart(10, 72, 2));
    List<RevisionChanges> events =
        RevisionChanges.split(BEFORE, 0, new ReadResult.Changed(12, changes, parts));
    assertThat(events)
        .extracting(event -> event.at().text())
        .containsExactly("g1:7", "g1:8", "g1:9", "g1:12");
    WatchResponses.pack(BEFORE, events, BEFORE.with(0, 12), responses::add);
    assertThat(responses.get(0).getTransactionsList())
        .map(one ->
            List.of(
                    one.getRevision(),
                    one.getTransactionId(),
                    one.getParts(),
                    one.getChangesCount())
                .toString())
        .containsExactly("[7, 70, 2, 0]", "[8, 71, 3, 2]", "[9, 0, 0, 1]", "[10, 72, 2, 0]");
  }

  /** A watch that follows a move reads its source only up to the handover. */
  @Test
  void aPageThatIsCutLosesItsLaterParts() {
    TransactionPart kept = new TransactionPart(7, 70, 2);
    assertThat(
            new ReadResult.Changed(12, List.of(), List.of(kept, new TransactionPart(9, 71, 2)))
                .until(8))
        .isEqualTo(new ReadResult.Changed(8, List.of(), List.of(kept)));
  }

  @Test
  void aTransactionSaysThatItContinues() {
    add(7, 3, 800_000);
    pack(7);
    assertThat(responses)
        .map(response -> response.getTransactions(0).getContinued())
        .containsExactly(true, false);
  }

  @Test
  void progressIsAResponseWithoutTransactions() {
    pack(7);
    assertThat(responses)
        .containsExactly(WatchResponse.newBuilder().setResumeToken("g1:7").build());
  }

  private void add(long revision, int keys, int valueBytes) {
    for (int i = 0; i < keys; i++) {
      byte[] key = ("k" + i).getBytes(StandardCharsets.UTF_8);
      Entry entry = new Entry(key, new byte[valueBytes], revision, revision, 1, Entry.End.NEVER);
      changes.add(new Change(key, revision, entry, entry, true));
    }
  }

  private void pack(long upTo) {
    var transactions = RevisionChanges.split(BEFORE, 0, new ReadResult.Changed(upTo, changes));
    WatchResponses.pack(BEFORE, transactions, BEFORE.with(0, upTo), responses::add);
  }
}
