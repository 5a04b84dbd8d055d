package io.quorate.gateway.changes;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.gateway.fake.MovedRoutes;
import io.quorate.model.routing.GroupRoute;
import io.quorate.model.routing.RoutingTable;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.op.ChangeCursor;
import io.quorate.proto.op.ChangeMark;
import io.quorate.proto.op.ChangeQuery;
import io.quorate.proto.op.Entry;
import io.quorate.proto.op.Modification;
import io.quorate.proto.op.ReadOperation;
import io.quorate.proto.op.ReadResult;
import io.vertx.core.Future;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/**
 * The tenant has moved from g1 to g2, whose window begins at 1,000 ms, and whose rows never end.
 */
final class ChangeSearchTest {
  private static final byte[] KEY = {'k'};

  private int rowSteps;
  private boolean isFormerOwnerDown;

  private static Entry change(long timeMs) {
    return new Entry(
        KEY, new byte[0], timeMs, 0, 1, Entry.End.NEVER, new Modification(timeMs, null));
  }

  private Future<ReadResult> reply(GroupRoute group, ReadOperation read) {
    if (((ReadOperation.FindChanges) read).cursor() instanceof ChangeCursor.InRows rows) {
      rowSteps++;
      return Future.succeededFuture(
          new ReadResult.FoundChanges(
              List.of(change(3_000)), rows, 0, 0, ChangeSearch.MAX_WORK / 8));
    }
    boolean isFormer = group.groupId().equals("g1");
    return isFormer && isFormerOwnerDown
        ? Future.failedFuture(ErrorCode.UNAVAILABLE.error("no leader"))
        : Future.succeededFuture(
            new ReadResult.FoundChanges(
                List.of(change(isFormer ? 2_000 : 3_000)), new ChangeCursor.AtEnd(), 1, 1_000, 0));
  }

  private ChangeSearch.Result search(long sinceMs, int limit) {
    RoutingTable table = new MovedRoutes().move(0, 1, "g1", "g2", 200).table();
    return new ChangeSearch(
            table,
            MovedRoutes.TENANT,
            new ChangeQuery(KEY, false, sinceMs, ChangeMark.START, limit),
            this::reply,
            () -> true)
        .run(Map.of())
        .result();
  }

  @Test
  void aHugeFolderEndsAtTheBudgetAndSaysSo() {
    ChangeSearch.Result result = search(0, 10);

    assertThat(rowSteps).isEqualTo(8);
    assertThat(result.isPartial()).isTrue();
    assertThat(result.changes().entries()).map(Entry::modRevision).containsExactly(3_000L, 2_000L);
  }

  @Test
  void aPageWithinTheWindowReadsNoRows() {
    assertThat(search(0, 1).isPartial()).isFalse();
    assertThat(search(1_500, 10).isPartial()).isFalse();
    assertThat(rowSteps).isZero();
  }

  @Test
  void aFormerOwnerThatIsDownMakesThePagePartial() {
    isFormerOwnerDown = true;

    ChangeSearch.Result result = search(1_500, 10);

    assertThat(result.isPartial()).isTrue();
    assertThat(result.revisions()).containsEntry("g1", 199L);
  }
}
