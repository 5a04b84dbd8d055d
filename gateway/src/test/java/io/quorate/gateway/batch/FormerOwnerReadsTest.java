package io.quorate.gateway.batch;

import static io.quorate.gateway.fake.MovedRoutes.TENANT;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.gateway.fake.MovedRoutes;
import io.quorate.model.routing.ShardLayout;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.op.Entry;
import io.quorate.proto.op.ReadOperation;
import io.quorate.proto.op.ReadResult;
import io.vertx.core.Future;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** A key was written at revision 10 in g1, and has been in g2 since revision 200. */
final class FormerOwnerReadsTest {
  private static final byte[] KEY = {'k'};

  private static ReadResult versions(long... revisions) {
    return new ReadResult.VersionPage(
        false,
        LongStream.of(revisions)
            .mapToObj(at -> new ReadResult.TimedVersion(0, new Entry(KEY, KEY, at, 10, 1)))
            .toList());
  }

  /**
   * @param atHandover the owner's result for revision 200
   */
  private static ReadResult history(ReadResult ofOwner, ReadResult atHandover) {
    return history(ofOwner, atHandover, versions(10));
  }

  private static ReadResult history(
      ReadResult ofOwner, ReadResult atHandover, ReadResult ofFormer) {
    return new FormerOwnerReads((group, read) ->
        Future.succeededFuture(group.groupId().equals("g1") ? ofFormer : atHandover))
        .complete(
            new MovedRoutes().move(0, 1, "g1", "g2", 200).tenant().layout(0),
            2,
            new ReadOperation.Versions(TENANT, 0, 2, 0, 10, KEY),
            ofOwner)
        .result();
  }

  @Test
  void theFormerOwnersVersionsReplaceTheCopy() {
    assertThat(history(versions(210, 10), new ReadResult.Absent(200))).isEqualTo(versions(210, 10));
  }

  @Test
  void aKeyThatWasDeletedBeforeTheMoveHasItsEarlierVersions() {
    assertThat(history(versions(), new ReadResult.Absent(200))).isEqualTo(versions(10));
  }

  @Test
  void aCompactionAtTheOwnerEndsTheHistory() {
    ReadResult compacted = new ReadResult.Refused(ErrorCode.REVISION_COMPACTED, "");
    assertThat(history(versions(220), compacted)).isEqualTo(versions(220));
    assertThat(history(versions(), compacted)).isEqualTo(versions());
  }

  /** The owner has compacted at its revision 150, while g1 was still at 100. */
  @Test
  void aFormerOwnerThatCountedInParallelDecidesAboutItsOwnHistory() {
    ReadResult compacted = new ReadResult.Refused(ErrorCode.REVISION_COMPACTED, "");
    ReadResult ofFormer = new ReadResult.Absent(120);
    FormerOwnerReads reads =
        new FormerOwnerReads((group, read) -> Future.succeededFuture(ofFormer));
    ShardLayout layout = new MovedRoutes().move(0, 1, "g1", "g2", 200).tenant().layout(0);
    ReadOperation get = new ReadOperation.Get(TENANT, 0, 2, 120, false, KEY);

    assertThat(reads.complete(layout, 2, get, compacted).result()).isEqualTo(ofFormer);
    assertThat(reads.complete(layout, 1, get, compacted).result()).isEqualTo(compacted);
  }

  @Test
  void anotherRejectionDoesNotShortenTheHistory() {
    ReadResult paused = new ReadResult.Refused(ErrorCode.STALE_EPOCH, "");
    assertThat(history(versions(220), paused)).isEqualTo(paused);
  }

  @Test
  void theHistoryEndsAtAFormerOwnerThatARecoveryHasSetBack() {
    ReadResult unknownShard = new ReadResult.Refused(ErrorCode.STALE_EPOCH, "");
    assertThat(history(versions(220), new ReadResult.Absent(200), unknownShard))
        .isEqualTo(versions(220));
  }
}
